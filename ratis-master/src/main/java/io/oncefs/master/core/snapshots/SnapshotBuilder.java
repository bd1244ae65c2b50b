package io.oncefs.master.core.snapshots;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.Extents;
import io.oncefs.master.core.chunks.FileExtent;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.row.DirectoryCopy;
import io.oncefs.master.model.row.FileEdits;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.SnapshotRow;
import io.oncefs.master.tables.Table;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.file.FileProperties.Saved;
import io.oncefs.protocol.file.FileStatus.Access;
import io.oncefs.protocol.security.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds a snapshot by copying a directory tree in bounded steps, while other changes go on.
 *
 * <p>The names in the snapshot are those of the instant when it began. Before a change touches
 * something that is not copied yet, it is copied ahead of its turn ({@link #beforeChange}).
 * Whatever was created or moved later is skipped.
 *
 * <p>A copy shares the sealed chunks of its file, and gets the open tail when that is sealed. So it
 * has every append that was acknowledged before the snapshot began, and may have later ones.
 */
public final class SnapshotBuilder {
  /**
   * A step reads this many entries at a time, because their extents decide how many it can copy.
   */
  private static final int ROWS_PER_READ = 128;

  private final Table<FileId, DirectoryCopy> pending;
  private final Table<FileId, Present> changed;
  private final Table<ChunkId, FileId> awaited;
  private final Counters counters;
  private final Namespace namespace;
  private final Extents extents;
  private final SnapshotProgress progress;

  public SnapshotBuilder(
      TableSource tables, Counters counters, Namespace namespace, Extents extents) {
    this.pending = tables.table(SnapshotProgress.PENDING);
    this.changed = tables.table(SnapshotProgress.CHANGED);
    this.awaited = tables.table(ChunkTables.AWAITED);
    this.counters = counters;
    this.namespace = namespace;
    this.extents = extents;
    this.progress = new SnapshotProgress(tables::table);
  }

  public SnapshotProgress progress() {
    return progress;
  }

  /** Starts a snapshot of a directory under a free name. No other one may be in progress. */
  public FileRow begin(
      FileRow source, String sourcePath, FileRow parent, String name, long nowMillis) {
    FileRow root = copy(source, parent, name, nowMillis);
    namespace.set(NamespaceTables.SNAPSHOTS, root.id(), new SnapshotRow(sourcePath, nowMillis));
    counters.add(Counter.BUILDING_SNAPSHOT, root.id().value());
    Policy policy =
        counters.supports(FeatureLevel.V9) ? namespace.properties().originalPolicy(source) : null;
    if (policy != null && !policy.key().isEmpty()) {
      namespace.set(NamespaceTables.SNAPSHOT_POLICIES, root.id(), policy);
    }
    return root;
  }

  /**
   * Copies a row and the directories above it, as far as they belong in the snapshot and are not
   * copied yet.
   */
  public void beforeChange(FileRow row) {
    FileId root = progress.building();
    if (root == null || progress.isAbandoned()) {
      return;
    }
    List<FileRow> lineage = namespace.tree().lineage(row);
    for (int i = lineage.size() - 1; i > 0; i--) {
      DirectoryCopy directory = pending.get(lineage.get(i).id());
      if (directory != null) {
        copyIfDue(root, lineage.get(i - 1), directory.copy(), null);
      }
    }
  }

  /** Keeps a file or directory that may have been moved from being copied at its new place. */
  public void afterChange(FileId id) {
    FileId root = progress.building();
    if (root != null && id.value() < root.value()) {
      changed.put(id, Present.HERE);
    }
  }

  /** Does about {@code rows} rows of the remaining work. */
  public Result step(int rows) {
    FileId root = progress.building();
    if (root == null) {
      return new Result.Cleared(0);
    }
    boolean abandoned = progress.isAbandoned();
    int done =
        abandoned ? clear(pending, rows) + clear(awaited, rows) : copyDirectories(root, rows);
    if (done == 0 && progress.awaitedChunks(1).isEmpty()) {
      done = clear(changed, rows);
      if (done < rows) {
        counters.add(Counter.BUILDING_SNAPSHOT, -root.value());
        FileRow complete = namespace.tree().row(root);
        if (complete != null && !abandoned) {
          namespace.recordArrival(null, complete);
        }
      }
    }
    return new Result.Cleared(done);
  }

  private static <K> int clear(Table<K, ?> table, int max) {
    List<K> keys = Scans.keys(table.scan(null, null), max);
    keys.forEach(table::delete);
    return keys.size();
  }

  private int copyDirectories(FileId root, int rows) {
    int done = 0;
    for (FileId directory : Scans.keys(pending.scan(null, null), rows)) {
      if (done < rows) {
        done += copyEntries(root, directory, rows - done);
      }
    }
    return done;
  }

  /** Visits the next entries of a directory. Returns the rows that took, at least 1. */
  private int copyEntries(FileId root, FileId directory, int rows) {
    DirectoryCopy state = Objects.requireNonNull(pending.get(directory));
    long done = 0;
    List<FileRow> page = new ArrayList<>();
    List<FileId> ids = namespace.tree().childIds(directory, state.copiedThrough(), rows);
    for (int i = 0; i < ids.size() && done < rows; i += ROWS_PER_READ) {
      for (FileRow entry :
          namespace.tree().allExisting(ids.subList(i, Math.min(ids.size(), i + ROWS_PER_READ)))) {
        if (done < rows) {
          page.add(entry);
          done += 1 + entry.chunks();
        }
      }
    }
    Map<FileId, List<FileExtent>> prefetched =
        CopyPrefetch.read(
            namespace.tables()::table, page, state.copy(), counters.get(Counter.NEXT_FILE));
    for (FileRow entry : page) {
      copyIfDue(root, entry, state.copy(), prefetched.getOrDefault(entry.id(), List.of()));
    }
    if (done >= rows) {
      pending.put(directory, new DirectoryCopy(state.copy(), page.get(page.size() - 1).name()));
      return rows;
    }
    pending.delete(directory);
    return (int) done + 1;
  }

  /**
   * File ids ascend, so everything that was created after the snapshot began has a higher id than
   * its root.
   *
   * @param known the entry's extents; null if they are not read yet
   */
  private void copyIfDue(
      FileId root, FileRow entry, FileId into, @Nullable List<FileExtent> known) {
    if (entry.id().value() < root.value()
        && !entry.isInSnapshot()
        && changed.get(entry.id()) == null
        && !namespace.tree().hasChild(into, entry.name())) {
      FileRow directory = namespace.tree().existing(into);
      FileRow copy = copy(entry, directory, entry.name(), directory.modifiedMillis());
      if (!entry.directory()) {
        extents.copyToSnapshot(entry, copy, known != null ? known : extents.readable(entry));
      }
    }
  }

  /** Copies a row and its properties, but no extents. */
  private FileRow copy(FileRow source, FileRow parent, String name, long parentModifiedMillis) {
    FileRow copy =
        FileRow.empty(
                new FileId(counters.getAndIncrement(Counter.NEXT_FILE)),
                parent.id(),
                name,
                source.directory(),
                source.options(),
                source.createdMillis())
            .modified(source.modifiedMillis())
            .withSubtreeBound(source.below())
            .with(FileEdits.NONE.with(Access.SNAPSHOT));
    namespace.link(copy, parent, parentModifiedMillis);
    if (!namespace.properties().attributes(source.id()).isEmpty()) {
      namespace.setAttributes(copy.id(), namespace.properties().attributes(source.id()));
    }
    Permission permission = namespace.tables().table(NamespaceTables.PERMISSIONS).get(source.id());
    if (permission != null) {
      namespace.set(NamespaceTables.PERMISSIONS, copy.id(), permission);
    }
    if (counters.supports(FeatureLevel.V4)) {
      Saved saved = namespace.properties().toSave(source);
      if (!parent.isInSnapshot() || !saved.equals(Saved.NONE)) {
        namespace.set(NamespaceTables.SAVED_PROPERTIES, copy.id(), saved);
      }
    }
    if (source.directory()) {
      pending.put(source.id(), new DirectoryCopy(copy.id(), ""));
    }
    return copy;
  }
}
