package io.oncefs.master;

import io.oncefs.common.ClusterId;
import io.oncefs.common.DataDirectory;
import io.oncefs.common.IdGaps;
import io.oncefs.master.archive.ArchiveReader;
import io.oncefs.master.archive.ArchiveStore;
import io.oncefs.master.archive.ArchivedTables;
import io.oncefs.master.core.MasterState;
import io.oncefs.master.core.access.TokenTables;
import io.oncefs.master.core.namespace.LockIndex;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.ratis.snapshot.Backup;
import io.oncefs.master.ratis.snapshot.UnsafeRecovery;
import io.oncefs.master.ratis.storage.MasterDirectory;
import io.oncefs.master.ratis.storage.MasterIdentity;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.ratis.submit.CommandBatch;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.DurableFiles;
import io.oncefs.master.tables.ReadView;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.TableStoreException;
import io.oncefs.master.tables.rocksdb.RocksMemory;
import io.oncefs.master.tables.rocksdb.RocksTables;
import io.oncefs.protocol.MasterReply;
import io.oncefs.runtime.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Creates the first master of a new quorum from the remains of a lost one: a master's directory, a
 * backup or an archive. It works on a copy, and leaves the source unchanged.
 */
public final class MetadataRestore {
  private static final long IDS_PER_MILLISECOND =
      IdGaps.RESTORE_MIN / Duration.ofMinutes(1).toMillis() + 1;

  private static final Instant ID_EPOCH = Instant.parse("2026-01-01T00:00:00Z");

  private final ClusterId cluster;
  private final String logAddress;
  private final long beyondChunk;
  private final boolean replacesOriginal;
  private final Host host;

  /**
   * Prepares a restore of one cluster.
   *
   * @param logAddress host:port of the new master's Raft port
   * @param beyondChunk new chunks get ids above this one; 0 if there is no such constraint
   * @param replacesOriginal whether the new quorum may change the buckets of its tiers at once
   */
  public MetadataRestore(
      ClusterId cluster, String logAddress, long beyondChunk, boolean replacesOriginal, Host host) {
    this.replacesOriginal = replacesOriginal;
    this.cluster = cluster;
    this.logAddress = logAddress;
    this.beyondChunk = beyondChunk;
    this.host = host;
  }

  /**
   * Describes a completed restore.
   *
   * @param position the last log entry that the restored state includes
   * @param replayed the number of entries, committed or not, that were only in the survivor's log
   * @param secure whether the cluster has used TLS
   * @param locks the locks that the restored state has
   */
  public record Restored(
      MasterIdentity identity,
      AppliedPosition position,
      long replayed,
      boolean secure,
      List<MasterReply.LockEntry> locks) {}

  /** Returns the id of the cluster that a master directory or a backup belongs to. */
  public static String clusterIn(Path source) throws IOException {
    var master = MasterStorage.identityIn(source);
    return master.isPresent()
        ? master.get().cluster().toString()
        : new Backup(source)
            .owner()
            .orElseThrow(() ->
                new IOException(
                    source
                        + " is neither a master directory nor a backup, and has no archive of"
                        + " this cluster"));
  }

  /** Whether a directory is that of a master or a backup. */
  public static boolean isSource(Path directory) throws IOException {
    return MasterStorage.identityIn(directory).isPresent()
        || new Backup(directory).owner().isPresent();
  }

  /**
   * Restores into {@code target}, which must be empty.
   *
   * @throws IOException if the source is damaged or belongs to another cluster
   */
  public Restored restore(Path source, Path target) throws IOException {
    String owner = clusterIn(source);
    if (!owner.equals(cluster.toString())) {
      throw new IOException(
          source + " belongs to another cluster (expected " + cluster + ", found " + owner + ")");
    }
    Path work = MasterDirectory.scratch(target, "work");
    DurableFiles.deleteTree(work);
    try {
      DataDirectory.create(work);
      return MasterStorage.identityIn(source).isPresent()
          ? fromMaster(source, work, target)
          : fromSnapshot(source, work, target);
    } finally {
      DurableFiles.deleteTree(work);
    }
  }

  /** Decides whether what an archive has given may become the new quorum. */
  public interface Approval<E extends Exception> {
    void check(ArchiveReader.Result read) throws E;
  }

  /**
   * Restores from an archive into {@code target}, which must be empty.
   *
   * @throws IOException if the archive does not answer, or has no usable snapshot
   */
  public <E extends Exception> Restored restore(
      ArchiveStore archive, Path target, Approval<E> approval) throws IOException, E {
    Path work = MasterDirectory.scratch(target, "work");
    try (ArchivedTables archived =
        new ArchivedTables(
            () -> {
              DurableFiles.deleteTree(work);
              return RocksTables.open(DataDirectory.create(work), RocksMemory.small());
            },
            (state, entry) ->
                CommandBatch.apply(state::apply, entry.position(), entry.commands().toBytes()))) {
      ArchiveReader.Result read = ArchiveReader.read(archive, archived);
      approval.check(read);
      return createMaster(
          archived.tables(),
          archived.state(),
          new UnsafeRecovery.Replay(
              read.position(), read.position().index() - read.snapshotIndex()),
          target);
    } finally {
      DurableFiles.deleteTree(work);
    }
  }

  private Restored fromMaster(Path source, Path work, Path target) throws IOException {
    copyData(source, work);
    MasterStorage survivor = UnsafeRecovery.openCopy(work);
    try (TableStore tables = RocksTables.open(survivor.tables(), RocksMemory.small())) {
      MasterState state = new MasterState(tables);
      UnsafeRecovery.Replay replay = new UnsafeRecovery(survivor, tables, state::apply).replay();
      return createMaster(tables, state, replay, target);
    }
  }

  private Restored fromSnapshot(Path source, Path work, Path target) throws IOException {
    Path real = source.toRealPath();
    // Keep the directory's name, which may be the only record of the snapshot's position.
    Path copy = work.resolve("backup").resolve(real.getFileName());
    copyData(real, copy);
    try (TableStore tables = RocksTables.open(work, RocksMemory.small())) {
      try {
        new Backup(copy).restoreTo(tables);
      } catch (TableStoreException unusable) {
        throw new IOException(
            source
                + " cannot be restored ("
                + unusable.explanation()
                + "): if it is damaged, name another backup with --from",
            unusable);
      }
      return createMaster(
          tables, new MasterState(tables), new UnsafeRecovery.Replay(tables.applied(), 0), target);
    }
  }

  private static void copyData(Path directory, Path copy) throws IOException {
    Files.createDirectories(copy);
    for (Path each : DataDirectory.entries(directory)) {
      DurableFiles.copyTree(each.toRealPath(), copy.resolve(each.getFileName()));
    }
  }

  private Restored createMaster(
      TableStore tables, MasterState state, UnsafeRecovery.Replay replay, Path target)
      throws IOException {
    AppliedPosition last = replay.position();
    long floor = MasterState.skipPast(beyondChunk, idFloor(host.clock().wallMillis()));
    tables.apply(
        new AppliedPosition(last.term(), Math.max(last.index(), tables.applied().index()) + 1),
        () -> {
          state.skipIdsAfterRestore(floor);
          if (replacesOriginal) {
            state.confirmRestore();
          }
        });
    MasterIdentity identity =
        UnsafeRecovery.formatFirstMaster(
            target, cluster, logAddress, host.entropy().nextId(), host.entropy().nextId(), tables);
    try (ReadView view = tables.view()) {
      return new Restored(
          identity,
          last,
          replay.replayed(),
          !TokenTables.keys(view::rows).isEmpty(),
          new LockIndex(view::rows).within(FilePath.ROOT));
    }
  }

  /**
   * Returns the lowest id that the restored cluster may allocate. It grows with the wall clock
   * faster than masters allocate ids, so it exceeds every id allocated after an earlier restore. If
   * the clock is behind, it may be too low. Chunkservers are then refused, and the error names the
   * required value.
   */
  static long idFloor(long wallMillis) {
    long millis = wallMillis - ID_EPOCH.toEpochMilli();
    return Math.max(IdGaps.RESTORE_MIN, Math.multiplyExact(millis, IDS_PER_MILLISECOND));
  }
}
