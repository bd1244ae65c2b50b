package io.oncefs.master.core.namespace;

import io.oncefs.common.FileId;
import io.oncefs.master.core.namespace.MirrorTables.SourceKey;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.CopyRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.MirrorRow;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.mirror.MirrorCopy;
import io.oncefs.protocol.mirror.MirrorStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the tables of mirrors, and keeps everybody but the mirror from changing a mirrored tree.
 */
public final class MirrorIndex {
  private final RowSource rows;
  private final FileTree tree;

  public MirrorIndex(RowSource rows) {
    this.rows = rows;
    this.tree = new FileTree(rows);
  }

  /** A mirror and its directory. */
  public record Enclosing(FileId directory, MirrorRow row) {}

  /** Returns whether the cluster has a mirror that is not promoted. */
  public boolean hasMirrors() {
    return Counters.read(rows, Counter.MIRRORS) > 0;
  }

  /** Returns the mirror at or above a row, or null if there is none or it is promoted. */
  public @Nullable Enclosing enclosing(FileRow row) {
    for (FileRow each : hasMirrors() ? tree.lineage(row) : List.<FileRow>of()) {
      MirrorRow mirror = each.directory() ? rows.rows(MirrorTables.MIRRORS).get(each.id()) : null;
      if (mirror != null && mirror.phase() != MirrorStatus.Phase.PROMOTED) {
        return new Enclosing(each.id(), mirror);
      }
    }
    return null;
  }

  /** Returns the refusal to change a row in a mirror; null if it is in none. */
  public @Nullable Refused refusalToChange(FileRow row) {
    Enclosing mirror = enclosing(row);
    return mirror == null ? null : readOnly(mirror);
  }

  /**
   * Returns the refusal to move or delete a directory above a mirror; null if there is none below
   * it.
   */
  public @Nullable Refused refusalToRemove(PathWalk walk) {
    for (MirrorStatus each :
        walk.found() != null && walk.deepest().directory() ? all() : List.<MirrorStatus>of()) {
      if (each.phase() != MirrorStatus.Phase.PROMOTED
          && new FilePath(each.path()).isWithin(walk.path())) {
        return readOnly(each.path());
      }
    }
    return null;
  }

  /**
   * Returns the refusal to append to a file in a mirror, unless the transaction is the mirror's.
   */
  public @Nullable Refused refusalToCommit(FileId file, long transaction) {
    FileRow row = hasMirrors() ? tree.row(file) : null;
    Enclosing mirror = row == null ? null : enclosing(row);
    MirrorRow.Pending pending = mirror == null ? null : mirror.row().pending();
    return mirror == null || (pending != null && pending.transaction() == transaction)
        ? null
        : readOnly(mirror);
  }

  /** Returns the refusal to open a tail in a mirror, unless the file is an active copy. */
  public @Nullable Refused refusalToGrow(FileRow file) {
    Enclosing mirror = enclosing(file);
    if (mirror == null) {
      return null;
    }
    CopyRow copy = rows.rows(MirrorTables.COPIES).get(file.id());
    return mirror.row().isRunning()
            && copy != null
            && rows.rows(MirrorTables.ACTIVE)
                    .get(new SourceKey(copy.mirror(), copy.source().value()))
                != null
        ? null
        : readOnly(mirror);
  }

  private Refused readOnly(Enclosing mirror) {
    return readOnly(String.valueOf(tree.pathOf(mirror.directory())));
  }

  private static Refused readOnly(String path) {
    return new Refused(
        Code.READ_ONLY, path + " is a mirror, which is read-only until `oncefs mirror promote`");
  }

  /** Returns the {@link io.oncefs.protocol.ChunkDescription#mirrorVersion} of a file's tail. */
  public long versionOf(FileId file) {
    CopyRow copy = hasMirrors() ? rows.rows(MirrorTables.COPIES).get(file) : null;
    return copy != null && contains(copy.mirror(), tree.existing(file))
        ? ChunkRequest.Replay.versionAfter(copy.truncations())
        : 0;
  }

  private boolean contains(long mirror, FileRow file) {
    Enclosing enclosing = enclosing(file);
    return enclosing != null && enclosing.row().id() == mirror;
  }

  /** Returns the newest copy of a source file, or null if there is none. */
  public @Nullable MirrorCopy copyOf(long mirror, FileId source) {
    FileId id = rows.rows(MirrorTables.BY_SOURCE).get(new SourceKey(mirror, source.value()));
    if (id == null) {
      return null;
    }
    CopyRow copy = Objects.requireNonNull(rows.rows(MirrorTables.COPIES).get(id));
    FileRow file = tree.existing(id);
    return new MirrorCopy(
        source,
        FileTree.status("", file),
        copy.truncations(),
        copy.settledChunk(),
        !contains(mirror, file));
  }

  /** Returns the copies that are not settled, by the ascending ids of their sources. */
  public List<MirrorCopy> active(long mirror, long startAfter, int max) {
    return Scans.keys(
            rows.rows(MirrorTables.ACTIVE)
                .scan(new SourceKey(mirror, startAfter + 1), new SourceKey(mirror + 1, 0)),
            max)
        .stream()
        .map(each -> Objects.requireNonNull(copyOf(mirror, new FileId(each.source()))))
        .toList();
  }

  /** Returns the mirror whose directory is at a valid path, or null if there is none. */
  public @Nullable Enclosing at(String path) {
    FileRow directory = tree.walk(new FilePath(path)).found();
    MirrorRow row = directory == null ? null : rows.rows(MirrorTables.MIRRORS).get(directory.id());
    return directory == null || row == null ? null : new Enclosing(directory.id(), row);
  }

  /** Returns the refusal for a path that is not the directory of a mirror. */
  public static Refused noMirror(String path) {
    return new Refused(
        Code.NOT_FOUND, path + " is not the directory of a mirror; see `oncefs mirror status`");
  }

  /** Returns the status of every mirror that has a path. */
  public List<MirrorStatus> all() {
    List<MirrorStatus> all = new ArrayList<>();
    for (FileId each :
        Scans.keys(rows.rows(MirrorTables.MIRRORS).scan(null, null), Integer.MAX_VALUE)) {
      String path = tree.pathOf(each);
      if (path != null) {
        all.add(status(path, Objects.requireNonNull(rows.rows(MirrorTables.MIRRORS).get(each))));
      }
    }
    return all;
  }

  /** Builds the status of the mirror at this path. */
  public static MirrorStatus status(String path, MirrorRow row) {
    return new MirrorStatus(
        path,
        row.source(),
        row.phase(),
        row.progress(),
        row.lease().renewed().wallMillis(),
        row.health().currentMillis(),
        row.health().skippedBytes(),
        row.health().skippedEntries(),
        row.health().problem());
  }
}
