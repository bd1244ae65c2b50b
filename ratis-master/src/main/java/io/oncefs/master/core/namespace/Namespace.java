package io.oncefs.master.core.namespace;

import io.oncefs.common.FileId;
import io.oncefs.common.InvariantBroken;
import io.oncefs.master.core.namespace.NamespaceTables.ChildKey;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.FileRow;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.TrashRow;
import io.oncefs.master.tables.Table;
import io.oncefs.protocol.FileOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The tables of the namespace, and the steps that each operation builds on. Every path in it stays
 * within the limits; see {@link PathLimits} for trees that are moved.
 */
public final class Namespace {
  private static final int CLEARED_MAX = 1_024;

  private final Table<FileId, FileRow> files;
  private final Table<ChildKey, FileId> children;
  private final Table<FileId, Long> detached;
  private final Counters counters;
  private final Trash trash;
  private final FileTree tree;
  private final PathLimits reaches;

  /**
   * The last name that was cleared of detached directories. Where scans begin, since one from the
   * first name goes over all that were cleared and not compacted yet. Nothing comes into a detached
   * directory any more, so it only saves work: what goes is the same without it.
   */
  private final Map<FileId, String> cleared = new HashMap<>();

  public Namespace(TableSource tables, Counters counters) {
    this.files = tables.table(NamespaceTables.FILES);
    this.children = tables.table(NamespaceTables.CHILDREN);
    this.detached = tables.table(NamespaceTables.DETACHED);
    this.counters = counters;
    this.trash = new Trash(tables, counters);
    this.tree = new FileTree(tables::table);
    this.reaches = new PathLimits(files, tree);
  }

  public FileTree tree() {
    return tree;
  }

  public Trash trash() {
    return trash;
  }

  public PathLimits reaches() {
    return reaches;
  }

  /** Replaces what is known of a file. */
  public void put(FileRow row) {
    files.put(row.id(), row);
  }

  /** Adds what the walk did not find, with the directories above it if they may be made. */
  public Result add(
      PathWalk walk, boolean parents, boolean directory, FileOptions options, long nowMillis) {
    if (walk.isBlocked() || !(parents || walk.reachesParent())) {
      return walk.refusal();
    }
    List<String> names = walk.path().names();
    FileRow at = walk.deepest();
    for (String name : names.subList(walk.depth(), names.size() - 1)) {
      at = addChild(at, name, true, FileOptions.DEFAULT, nowMillis);
    }
    return entry(
        walk.path(), addChild(at, names.get(names.size() - 1), directory, options, nowMillis));
  }

  private FileRow addChild(
      FileRow parent, String name, boolean directory, FileOptions options, long nowMillis) {
    FileId id = new FileId(counters.take(Counter.NEXT_FILE));
    FileRow row = FileRow.fresh(id, parent.id(), name, directory, options, nowMillis);
    settle(row, parent, nowMillis);
    return row;
  }

  /** Puts a row, new or moved here, under its name into its directory. */
  public void settle(FileRow row, FileRow directory, long nowMillis) {
    put(row);
    children.put(new ChildKey(directory.id(), row.name()), row.id());
    FileRow modified = directory.modified(nowMillis);
    put(modified);
    reaches.raise(modified, row.name(), row.below());
  }

  /** Takes a row's name out of its directory. */
  public void cutOff(FileRow row, long nowMillis) {
    FileId parent = parentOf(row);
    children.delete(new ChildKey(parent, row.name()));
    put(tree.existing(parent).modified(nowMillis));
  }

  public static FileId parentOf(FileRow row) {
    FileId parent = row.parent();
    if (parent == null) {
      throw new InvariantBroken(row.id() + " was reached by a path but has no parent");
    }
    return parent;
  }

  public void discard(FileRow row, FilePath path, Stamp now) {
    cutOff(row, now.wallMillis());
    put(row.moved(null, row.name()));
    trash.add(new TrashRow(row.id(), path.text(), now.wallMillis(), now.ledMillis()));
  }

  /** Lets go of what has been in the trash for long enough; it is cleared away from then on. */
  public Result emptyTrash(Command.EmptyTrash command, long ledMillis) {
    return letGo(trash.takeOlder(command.keptMillis(), ledMillis, command.rows()));
  }

  public Result letGo(List<TrashRow> taken) {
    taken.forEach(row -> detached.put(row.file(), row.deletedMillis()));
    return new Result.Cleared(taken.size());
  }

  private void detach(FileRow row, long nowMillis) {
    put(row.moved(null, row.name()));
    detached.put(row.id(), nowMillis);
  }

  public boolean isDetached(FileId id) {
    return detached.get(id) != null;
  }

  /**
   * Clears a detached directory away, at most {@code max} children at a time: each becomes the root
   * of a detached tree of its own. Says how many rows went.
   */
  public int reclaimDirectory(FileRow directory, int max, long nowMillis) {
    List<FileRow> page =
        tree.children(directory.id(), cleared.getOrDefault(directory.id(), ""), max);
    for (FileRow child : page) {
      children.delete(new ChildKey(directory.id(), child.name()));
      detach(child, nowMillis);
    }
    if (page.size() < max) {
      cleared.remove(directory.id());
      return page.size() + forget(directory);
    }
    if (max > 0) {
      clearedTo(directory.id(), page.get(max - 1).name());
    }
    return page.size();
  }

  /** One that a snapshot no longer has is never taken out: now and then all are forgotten. */
  private void clearedTo(FileId directory, String name) {
    if (cleared.size() >= CLEARED_MAX) {
      cleared.clear();
    }
    cleared.put(directory, name);
  }

  /** Drops the row of a detached file or directory that nothing refers to any more. */
  public int forget(FileRow row) {
    files.delete(row.id());
    detached.delete(row.id());
    return 1;
  }

  public static Result entry(FilePath path, FileRow row) {
    return new Result.Entry(FileTree.status(path.text(), row));
  }
}
