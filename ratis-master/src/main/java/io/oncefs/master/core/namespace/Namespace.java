package io.oncefs.master.core.namespace;

import io.oncefs.common.FileId;
import io.oncefs.common.InvariantBroken;
import io.oncefs.master.core.namespace.NamespaceTables.ChildKey;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.TrashRow;
import io.oncefs.master.tables.Table;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.file.FileProperties.Usage;
import io.oncefs.protocol.file.Revisions;
import io.oncefs.protocol.file.TreeLock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Changes the namespace tables, and provides the steps that operations are built from. Every path
 * stays within the limits; see {@link PathLimits} for trees that are moved.
 */
public final class Namespace {
  private static final int RESUME_POINTS_MAX = 1_024;

  private final Table<FileId, FileRow> files;
  private final Table<ChildKey, FileId> children;
  private final Table<FileId, Long> detached;
  private final Counters counters;
  private final Trash trash;
  private final FileTree tree;
  private final PathLimits pathLimits;
  private final TableSource tables;
  private final UsageCounter usage;
  private final PropertyIndex properties;

  /**
   * The last reclaimed name in each detached directory. Scans resume there, which skips the
   * tombstones of the reclaimed entries. A detached directory gains no entries, so this does not
   * affect the result.
   */
  private final Map<FileId, String> resumePoints = new HashMap<>();

  public Namespace(TableSource tables, Counters counters) {
    this.files = tables.table(NamespaceTables.FILES);
    this.children = tables.table(NamespaceTables.CHILDREN);
    this.detached = tables.table(NamespaceTables.DETACHED);
    this.counters = counters;
    this.trash = new Trash(tables, counters);
    this.tree = new FileTree(tables::table);
    this.pathLimits = new PathLimits(files, tree);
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

  public PathLimits pathLimits() {
    return pathLimits;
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

  public LockIndex locks() {
    return new LockIndex(tables::table);
  }

  /** Replaces the lock of a directory. {@link TreeLock#NONE} removes it. */
  public void setLock(FileId directory, TreeLock lock) {
    TreeLock before = locks().own(directory);
    if (!lock.equals(before)) {
      boolean removes = lock.equals(TreeLock.NONE);
      set(NamespaceTables.LOCKS, directory, removes ? null : lock);
      counters.add(Counter.LOCKS, removes ? -1 : before.equals(TreeLock.NONE) ? 1 : 0);
      counters.add(Counter.LOCK_CHANGES, 1);
      if (!lock.covers(before) && counters.supports(FeatureLevel.V11)) {
        long now = Math.max(1, counters.get(Counter.CLUSTER_TIME_MILLIS));
        set(NamespaceTables.LOCKS_WEAKENED, directory, now);
        counters.raise(Counter.LOCK_WEAKENED_MILLIS, now);
      }
      if (before.equals(TreeLock.NONE)) {
        startAgesOfSnapshots(directory);
      }
    }
  }

  /**
   * A snapshot has no cluster time of its own, so its age counts from the moment when it is locked.
   */
  private void startAgesOfSnapshots(FileId locked) {
    for (FileId each :
        Scans.keys(tables.table(NamespaceTables.SNAPSHOTS).scan(null, null), Integer.MAX_VALUE)) {
      if (tree.pathOf(each) != null
          && tree.lineage(tree.existing(each)).stream()
              .anyMatch(above -> above.id().equals(locked))) {
        recordArrival(null, tree.existing(each));
      }
    }
  }

  /**
   * Starts the minimum age of an entry that has come under another lock, because its chunks may be
   * old. A move within the same locks keeps the earlier start.
   *
   * @param before its row before a move; null if it is a copy, or comes from the trash
   */
  public void recordArrival(@Nullable FileRow before, FileRow after) {
    LockIndex locks = locks();
    List<MasterReply.LockEntry> protecting = locks.protecting(after);
    if (!protecting.isEmpty()) {
      long millis =
          before != null && locks.protecting(before).containsAll(protecting)
              ? locks.arrivalMillis(before)
              : counters.get(Counter.CLUSTER_TIME_MILLIS);
      set(NamespaceTables.LOCK_ARRIVALS, after.id(), millis == 0 ? null : millis);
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
    if (before != null && counters.supports(FeatureLevel.V9)) {
      Revisions revisions = new RevisionIndex(tables::table).after(before, row);
      if (revisions != null) {
        set(NamespaceTables.REVISIONS, row.id(), revisions);
      }
    }
    if (parent == null && !row.directory() && tree.isStaged(row.id())) {
      counters.add(
          Counter.STAGED_BYTES, row.chargedBytes() - tree.existing(row.id()).chargedBytes());
    }
    files.put(row.id(), row);
  }

  /** Adds an empty file without a path, to hold a part of a transaction. */
  public FileId stage(long transaction, FileOptions options, long nowMillis) {
    FileId id = new FileId(counters.getAndIncrement(Counter.NEXT_FILE));
    put(FileRow.empty(id, null, "", false, options, nowMillis));
    set(NamespaceTables.STAGED, id, transaction);
    return id;
  }

  /** Adds an empty file that is permanently deleted from the start. */
  public FileRow addDetached(FileOptions options, long nowMillis) {
    FileId id = new FileId(counters.getAndIncrement(Counter.NEXT_FILE));
    FileRow row = FileRow.empty(id, null, "", false, options, nowMillis);
    detach(row, nowMillis);
    return row;
  }

  /** Removes a staged file permanently. Chunks that no other file refers to are freed. */
  public void unstage(FileId id, long nowMillis) {
    detach(takeStaged(id), nowMillis);
  }

  /** Ends the staging of a file, which the caller must then link or detach. */
  public FileRow takeStaged(FileId id) {
    FileRow row = tree.existing(id);
    counters.add(Counter.STAGED_BYTES, -row.chargedBytes());
    set(NamespaceTables.STAGED, id, null);
    return row;
  }

  /**
   * Creates the missing last component of a path, and also its missing ancestors if {@code parents}
   * is set.
   */
  public Result add(
      PathWalk walk, boolean parents, boolean directory, FileOptions options, long nowMillis) {
    if (walk.isBlocked() || !(parents || walk.reachesParent())) {
      return walk.refusal();
    }
    List<String> names = walk.path().names();
    FileRow current = walk.deepest();
    Refused overQuota = quotaRefusal(current, new Usage(names.size() - walk.depth(), 0), List.of());
    if (overQuota != null) {
      return overQuota;
    }
    for (String name : names.subList(walk.depth(), names.size() - 1)) {
      current = addChild(current, name, true, FileOptions.DEFAULT, nowMillis);
    }
    return entry(
        walk.path(), addChild(current, names.get(names.size() - 1), directory, options, nowMillis));
  }

  /** Adds an empty file or directory, without checking quotas. */
  public FileRow addChild(
      FileRow parent, String name, boolean directory, FileOptions options, long nowMillis) {
    FileId id = new FileId(counters.getAndIncrement(Counter.NEXT_FILE));
    FileRow row = FileRow.empty(id, parent.id(), name, directory, options, nowMillis);
    link(row, parent, nowMillis);
    return row;
  }

  /** Links a new or moved row into its directory. */
  public void link(FileRow row, FileRow directory, long nowMillis) {
    put(row);
    children.put(new ChildKey(directory.id(), row.name()), row.id());
    FileRow modified = directory.modified(nowMillis);
    put(modified);
    pathLimits.raise(modified, row.name(), row.below());
    usage.added(directory.id(), row);
  }

  /** Unlinks a row from its directory. */
  public void unlink(FileRow row, long nowMillis) {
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

  public void moveToTrash(FileRow row, FilePath path, Stamp now) {
    if (counters.supports(FeatureLevel.V3)) {
      set(NamespaceTables.DELETED_FROM, row.id(), parentOf(row));
    }
    Policy policy =
        counters.supports(FeatureLevel.V10) && counters.get(Counter.TIERS) > 0
            ? properties.encryptingPolicy(row)
            : null;
    if (policy != null) {
      set(NamespaceTables.TRASH_POLICIES, row.id(), policy);
    }
    unlink(row, now.wallMillis());
    put(row.moved(null, row.name()));
    trash.add(new TrashRow(row.id(), path.text(), now.wallMillis(), now.clusterTimeMillis()));
  }

  /** Deletes the expired entries of the trash permanently. Their rows are reclaimed later. */
  public Result emptyTrash(Command.EmptyTrash command, long clusterTimeMillis) {
    return deletePermanently(
        trash.takeExpired(command.keptMillis(), clusterTimeMillis, command.rows()));
  }

  public Result deletePermanently(List<TrashRow> taken) {
    taken.forEach(row -> detached.put(row.file(), row.deletedMillis()));
    return new Result.Cleared(taken.size());
  }

  /** Removes a file or tree permanently, without the trash. */
  public void destroy(FileRow row, long nowMillis) {
    unlink(row, nowMillis);
    detach(row, nowMillis);
  }

  /**
   * Takes a deletion out of the trash. The permissions of its old directory no longer apply to it.
   */
  public void restore(Trash.Deletion deletion) {
    trash.remove(deletion);
    if (counters.supports(FeatureLevel.V3)) {
      set(NamespaceTables.DELETED_FROM, deletion.row().file(), null);
    }
    if (counters.supports(FeatureLevel.V10)) {
      set(NamespaceTables.TRASH_POLICIES, deletion.row().file(), null);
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
   * Reclaims at most {@code max} children of a detached directory, each of which becomes a detached
   * tree of its own. Returns the number of rows that were removed.
   */
  public int reclaimDirectory(FileRow directory, int max, long nowMillis) {
    List<FileRow> page =
        tree.children(directory.id(), resumePoints.getOrDefault(directory.id(), ""), max);
    for (FileRow child : page) {
      children.delete(new ChildKey(directory.id(), child.name()));
      detach(child, nowMillis);
    }
    if (page.size() < max) {
      resumePoints.remove(directory.id());
      return page.size() + deleteRows(directory);
    }
    if (max > 0) {
      setResumePoint(directory.id(), page.get(max - 1).name());
    }
    return page.size();
  }

  /**
   * Records where the next scan resumes. Installing a Raft snapshot can leave stale entries, so the
   * map is cleared when it is full.
   */
  private void setResumePoint(FileId directory, String name) {
    if (resumePoints.size() >= RESUME_POINTS_MAX) {
      resumePoints.clear();
    }
    resumePoints.put(directory, name);
  }

  /** Deletes the rows of a detached file or directory that nothing refers to. */
  public int deleteRows(FileRow row) {
    files.delete(row.id());
    detached.delete(row.id());
    if (row.directory()) {
      setLock(row.id(), TreeLock.NONE);
    }
    if (counters.supports(FeatureLevel.V2)) {
      for (TableSpec<FileId, ?> each :
          List.of(
              NamespaceTables.ATTRIBUTES,
              NamespaceTables.PERMISSIONS,
              NamespaceTables.DELETED_FROM,
              NamespaceTables.RETENTION_USERS,
              NamespaceTables.RETENTIONS_PAUSED,
              NamespaceTables.RETENTION,
              NamespaceTables.POLICIES,
              NamespaceTables.POLICIES_SINCE_RESTORE,
              NamespaceTables.SNAPSHOT_POLICIES,
              NamespaceTables.KEEPS_KEY,
              NamespaceTables.LOCK_ARRIVALS,
              NamespaceTables.LOCKS_WEAKENED,
              NamespaceTables.TRASH_POLICIES,
              NamespaceTables.SALVAGED,
              NamespaceTables.REVISIONS,
              NamespaceTables.QUOTAS,
              NamespaceTables.USAGE,
              NamespaceTables.SNAPSHOTS)) {
        if (tables.table(each).get(row.id()) != null) {
          tables.table(each).delete(row.id());
        }
      }
    }
    if (counters.supports(FeatureLevel.V8)) {
      MirrorTables.delete(tables, counters, row);
    }
    if (row.isInSnapshot() && counters.supports(FeatureLevel.V4)) {
      set(NamespaceTables.SAVED_PROPERTIES, row.id(), null);
    }
    return 1;
  }

  public static Result entry(FilePath path, FileRow row) {
    return new Result.Entry(FileTree.status(path.text(), row), "");
  }
}
