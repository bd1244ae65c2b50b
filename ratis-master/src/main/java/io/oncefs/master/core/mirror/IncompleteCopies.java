package io.oncefs.master.core.mirror;

import io.oncefs.common.FileId;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.namespace.MirrorTables;
import io.oncefs.master.core.namespace.MirrorTables.SourceKey;
import io.oncefs.master.core.namespace.PathWalk;
import io.oncefs.master.core.rows.Keys;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.MirrorRow;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps readers out of what was moved into a mirror, until its copy is complete. They would
 * otherwise find some parts of a transaction and miss others. Like a snapshot that is being built,
 * such an entry is unavailable. Needs feature level 9.
 */
public final class IncompleteCopies {

  /**
   * The marked files and directories of each mirror, by their ids on the target. A mark counts only
   * while the mirror's progress says that it is listing.
   */
  private static final TableSpec<SourceKey, Present> MARKS =
      new TableSpec<>("mirror-copies-incomplete", MirrorTables.ACTIVE.keys(), Keys.PRESENT);

  private final RowSource rows;
  private final MirrorIndex mirrors;

  public IncompleteCopies(RowSource rows) {
    this.rows = rows;
    this.mirrors = new MirrorIndex(rows);
  }

  static void mark(TableSource tables, long mirror, FileId entry) {
    tables.table(MARKS).put(new SourceKey(mirror, entry.value()), Present.HERE);
  }

  static void clear(TableSource tables, long mirror) {
    new IncompleteCopies(tables::table).marks(mirror).forEach(tables.table(MARKS)::delete);
  }

  private List<SourceKey> marks(long mirror) {
    return Scans.keys(
        rows.rows(MARKS).scan(new SourceKey(mirror, 0), new SourceKey(mirror + 1, 0)),
        Integer.MAX_VALUE);
  }

  /** Returns the paths of a mirror's incomplete entries. */
  List<String> paths(MirrorRow mirror) {
    FileTree tree = new FileTree(rows);
    return (mirror.progress().listing() ? marks(mirror.id()) : List.<SourceKey>of())
        .stream()
            .map(each -> tree.pathOf(new FileId(each.source())))
            .filter(Objects::nonNull)
            .toList();
  }

  /** Returns whether a row is incomplete, or lies in a directory that is. */
  public boolean covers(FileRow row) {
    MirrorIndex.Enclosing mirror = mirrors.enclosing(row);
    return mirror != null
        && mirror.row().progress().listing()
        && new FileTree(rows)
            .lineage(row).stream()
                .anyMatch(
                    each ->
                        rows.rows(MARKS).get(new SourceKey(mirror.row().id(), each.id().value()))
                            != null);
  }

  /**
   * Returns the refusal to look a path up, or null if it may be. An incomplete directory itself can
   * be looked up, because its parent lists it.
   */
  public @Nullable Refused refusalToLookUp(PathWalk walk) {
    if (!mirrors.hasMirrors()) {
      return null;
    }
    FileRow row = walk.deepest();
    FileId parent = row.parent();
    boolean isDirectory = walk.found() != null && row.directory();
    return refusalToRead(
        isDirectory && parent != null ? new FileTree(rows).existing(parent) : row,
        walk.path().text());
  }

  /** Returns the refusal to read what a file or directory contains, or null if it may be read. */
  public @Nullable Refused refusalToRead(FileRow row, String path) {
    return covers(row) ? unavailable(path) : null;
  }

  /** Returns the refusal of a clone or snapshot of something incomplete; null for other changes. */
  public @Nullable Refused refusalToCopy(MasterRequest.Change change) {
    String source =
        change instanceof FileChange.Clone clone
            ? clone.source()
            : change instanceof FileChange.CreateSnapshot snapshot ? snapshot.source() : null;
    if (source == null || !mirrors.hasMirrors()) {
      return null;
    }
    FilePath copied = new FilePath(source);
    boolean overlaps =
        Scans.values(rows.rows(MirrorTables.MIRRORS).scan(null, null), Integer.MAX_VALUE).stream()
            .flatMap(each -> paths(each).stream())
            .map(FilePath::new)
            .anyMatch(each -> each.isWithin(copied) || copied.isWithin(each));
    return overlaps ? unavailable(source) : null;
  }

  private static Refused unavailable(String path) {
    return new Refused(
        Code.UNAVAILABLE, "a mirror is still copying " + path + "; see `oncefs mirror status`");
  }
}
