package io.oncefs.master.core.mirror;

import io.oncefs.common.FileId;
import io.oncefs.master.core.namespace.MirrorTables;
import io.oncefs.master.core.namespace.MirrorTables.SourceKey;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.LateRow;
import io.oncefs.master.tables.Table;
import io.oncefs.protocol.mirror.MirrorCopy;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the copies that a mirror continues without, because they are large or cannot be read.
 *
 * <p>A late copy never gets a new path, because a file that is put or renamed into place must
 * appear with its content. It waits in the staging directory. A file that it is to replace stays
 * until then.
 */
final class LateCopies {
  private final MirroredTree tree;
  private final Namespace namespace;
  private final Table<SourceKey, LateRow> rows;
  private final long mirror;

  LateCopies(MirroredTree tree, Namespace namespace, long mirror) {
    this.tree = tree;
    this.namespace = namespace;
    this.rows = namespace.tables().table(MirrorTables.LATE);
    this.mirror = mirror;
  }

  private SourceKey key(FileId source) {
    return new SourceKey(mirror, source.value());
  }

  boolean contains(FileId source) {
    return rows.get(key(source)) != null;
  }

  void postpone(FileId source) {
    if (tree.present(source) != null && !contains(source)) {
      rows.put(key(source), LateRow.IN_PLACE);
    }
  }

  /** Makes a late copy wait for a path. */
  void hold(MirrorCopy copy, String path) throws StepRefused {
    if (!path.equals(awaitedPath(copy.source()))) {
      drop(copy.source());
    }
    tree.move(tree.pathOf(copy), tree.stagedPath(copy.source()));
    tree.makeParents(path);
    FilePath awaited = new FilePath(path);
    rows.put(
        key(copy.source()),
        new LateRow(
            tree.existing(awaited.prefix(awaited.names().size() - 1)).id(), awaited.name()));
  }

  /** Returns null if the copy waits for no path, or if its directory has left the tree. */
  @Nullable String awaitedPath(FileId source) {
    LateRow row = rows.get(key(source));
    FileId directory = row == null ? null : row.directory();
    return row == null || directory == null || !tree.contains(directory)
        ? null
        : MirroredTree.absolute(
            Objects.requireNonNull(namespace.tree().pathOf(directory)), "/" + row.name());
  }

  /** Moves a copy that has caught up to the path that it waits for, if there is one. */
  void release(FileId source) throws StepRefused {
    MirrorCopy copy = tree.present(source);
    String path = awaitedPath(source);
    if (copy != null && path != null) {
      tree.move(tree.pathOf(copy), path);
    }
    forget(source);
  }

  /**
   * Ends the wait of a copy whose source has left that path. The file that it has replaced there
   * goes too.
   */
  void drop(FileId source) throws StepRefused {
    String path = awaitedPath(source);
    FileRow replaced = path == null ? null : tree.find(path);
    if (path != null && replaced != null && !replaced.directory()) {
      tree.remove(path);
    }
    forget(source);
  }

  void forget(FileId source) {
    MirrorTables.deleteIfPresent(namespace.tables(), MirrorTables.LATE, key(source));
  }
}
