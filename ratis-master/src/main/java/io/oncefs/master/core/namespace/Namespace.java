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
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.TrashRow;
import io.oncefs.master.tables.Table;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.FeatureLevel;
import io.oncefs.protocol.FileOptions;
import io.oncefs.protocol.FileProperties.Attribute;
import io.oncefs.protocol.FileProperties.Usage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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
  private final TableSource tables;
  private final UsageCounter usage;
  private final PropertyIndex properties;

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
    this.tables = tables;
    this.usage = new UsageCounter(tables, tree);
    this.properties = new PropertyIndex(tables::table);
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

  public UsageCounter usage() {
    return usage;
  }

  public PropertyIndex properties() {
    return properties;
  }

  /** Returns the tables as the entry that is being applied sees them. */
  public TableSource tables() {
    return tables;
  }

  /** Sets a row of a table of properties, or removes it if the value is null. */
  public <V> void set(TableSpec<FileId, V> table, FileId id, @Nullable V value) {
    if (value == null) {
      tables.table(table).delete(id);
    } else {
      tables.table(table).put(id, value);
    }
  }

  public void setAttributes(FileId id, List<Attribute> attributes) {
    if (!attributes.equals(properties.attributes(id))) {
      set(NamespaceTables.ATTRIBUTES, id, attributes.isEmpty() ? null : attributes);
    }
  }

  /**
   * Checks whether a file or tree fits into the quotas above a new place. Returns a refusal, or
   * {@link Result.Blocked} while the tree is being counted, or null if it fits.
   *
   * @param leaving files and trees that the same change removes from their directories; may include
   *     the one that arrives
   */
  public @Nullable Result admit(
      FileRow arriving, FileRow directory, String name, List<FileRow> leaving) {
    if (!usage.includes(directory.id(), name)) {
      return null;
    }
    Usage added = usage.count(arriving);
    if (added == null) {
      return Result.Blocked.COUNTING;
    }
    return quotaRefusal(directory, added, leaving);
  }

  /**
   * Says which quota forbids adding to a directory while these entries leave theirs; null if none
   * does.
   */
  public @Nullable Refused quotaRefusal(FileRow directory, Usage added, List<FileRow> leaving) {
    List<PropertyIndex.Charge> charges = new ArrayList<>();
    charges.add(new PropertyIndex.Charge(directory, added));
    for (FileRow each : leaving) {
      if (usage.includes(parentOf(each), each.name())) {
        charges.add(
            new PropertyIndex.Charge(
                tree.existing(parentOf(each)),
                Objects.requireNonNull(usage.count(each)).negated()));
      }
    }
    return properties.refusal(charges);
  }

  /**
   * Replaces the row of a file or directory, and charges a change of its size to the directories
   * above it.
   */
  public void put(FileRow row) {
    FileId parent = row.parent();
    FileRow before =
        parent == null || row.directory() || !counters.supports(FeatureLevel.V2)
            ? null
            : files.get(row.id());
    if (parent != null && before != null && before.chargedBytes() != row.chargedBytes()) {
      usage.add(parent, row.name(), new Usage(0, row.chargedBytes() - before.chargedBytes()));
    }
    if (parent == null && !row.directory() && tree.isStaged(row.id())) {
      counters.add(
          Counter.STAGED_BYTES, row.chargedBytes() - tree.existing(row.id()).chargedBytes());
    }
    files.put(row.id(), row);
  }

  /** Adds an empty file without a path, to hold a part of a transaction. */
  public FileId stage(long transaction, FileOptions options, long nowMillis) {
    FileId id = new FileId(counters.take(Counter.NEXT_FILE));
    put(FileRow.fresh(id, null, "", false, options, nowMillis));
    set(NamespaceTables.STAGED, id, transaction);
    return id;
  }

  /** Removes a staged file permanently. Chunks that no other file refers to are freed. */
  public void unstage(FileId id, long nowMillis) {
    FileRow row = tree.existing(id);
    counters.add(Counter.STAGED_BYTES, -row.chargedBytes());
    set(NamespaceTables.STAGED, id, null);
    detach(row, nowMillis);
  }

  /** Adds what the walk did not find, with the directories above it if they may be made. */
  public Result add(
      PathWalk walk, boolean parents, boolean directory, FileOptions options, long nowMillis) {
    if (walk.isBlocked() || !(parents || walk.reachesParent())) {
      return walk.refusal();
    }
    List<String> names = walk.path().names();
    FileRow at = walk.deepest();
    Refused overQuota = quotaRefusal(at, new Usage(names.size() - walk.depth(), 0), List.of());
    if (overQuota != null) {
      return overQuota;
    }
    for (String name : names.subList(walk.depth(), names.size() - 1)) {
      at = addChild(at, name, true, FileOptions.DEFAULT, nowMillis);
    }
    return entry(
        walk.path(), addChild(at, names.get(names.size() - 1), directory, options, nowMillis));
  }

  /** Adds an empty file or directory, without checking quotas. */
  public FileRow addChild(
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
    usage.added(directory.id(), row);
  }

  /** Takes a row's name out of its directory. */
  public void cutOff(FileRow row, long nowMillis) {
    FileId parent = parentOf(row);
    usage.removed(parent, row);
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
    if (counters.supports(FeatureLevel.V3)) {
      set(NamespaceTables.DELETED_FROM, row.id(), parentOf(row));
    }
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

  /** Removes a file or tree permanently, without the trash. */
  public void destroy(FileRow row, long nowMillis) {
    cutOff(row, nowMillis);
    detach(row, nowMillis);
  }

  /** Takes a deletion out of the trash. Its old directory no longer guards what was deleted. */
  public void restore(Trash.Deletion deletion) {
    trash.remove(deletion);
    if (counters.supports(FeatureLevel.V3)) {
      set(NamespaceTables.DELETED_FROM, deletion.row().file(), null);
    }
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
    if (counters.supports(FeatureLevel.V2)) {
      for (TableSpec<FileId, ?> each :
          List.of(
              NamespaceTables.ATTRIBUTES,
              NamespaceTables.PERMISSIONS,
              NamespaceTables.DELETED_FROM,
              NamespaceTables.RETENTION_USERS,
              NamespaceTables.RETENTION,
              NamespaceTables.QUOTAS,
              NamespaceTables.USAGE,
              NamespaceTables.SNAPSHOTS)) {
        if (tables.table(each).get(row.id()) != null) {
          tables.table(each).delete(row.id());
        }
      }
    }
    if (row.isInSnapshot() && counters.supports(FeatureLevel.V4)) {
      set(NamespaceTables.SAVED_PROPERTIES, row.id(), null);
    }
    return 1;
  }

  public static Result entry(FilePath path, FileRow row) {
    return new Result.Entry(FileTree.status(path.text(), row));
  }
}
