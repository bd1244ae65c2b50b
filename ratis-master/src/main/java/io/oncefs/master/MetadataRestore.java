package io.oncefs.master;

import io.oncefs.common.ClusterId;
import io.oncefs.common.DataDirectory;
import io.oncefs.master.core.MasterState;
import io.oncefs.master.ratis.snapshot.Backup;
import io.oncefs.master.ratis.snapshot.UnsafeRecovery;
import io.oncefs.master.ratis.storage.MasterDirectory;
import io.oncefs.master.ratis.storage.MasterIdentity;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.DurableFiles;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.TableStoreException;
import io.oncefs.master.tables.rocksdb.RocksMemory;
import io.oncefs.master.tables.rocksdb.RocksTables;
import io.oncefs.runtime.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/**
 * Makes the first master of a new quorum out of what is left of a lost one: the directory of a
 * master, or a copied snapshot. What is left stays as it is; work is done on a copy.
 */
public final class MetadataRestore {
  /** More than masters can give in a minute. */
  private static final long IDS_A_MINUTE = 1L << 32;

  private static final long IDS_A_MILLISECOND = IDS_A_MINUTE / Duration.ofMinutes(1).toMillis() + 1;

  private static final Instant FIRST = Instant.parse("2026-01-01T00:00:00Z");

  private final ClusterId cluster;
  private final String logAddress;
  private final long beyondChunk;
  private final Host host;

  /**
   * For one cluster.
   *
   * @param logAddress host:port where the log of the new master will listen
   * @param beyondChunk no id up to this one is given to a chunk; 0 if nobody knows of one
   */
  public MetadataRestore(ClusterId cluster, String logAddress, long beyondChunk, Host host) {
    this.cluster = cluster;
    this.logAddress = logAddress;
    this.beyondChunk = beyondChunk;
    this.host = host;
  }

  /**
   * What came of it.
   *
   * @param position the last entry that is in the state
   * @param replayed entries that were only in the log of the survivor, committed or not
   */
  public record Restored(MasterIdentity identity, AppliedPosition position, long replayed) {}

  /** The cluster whose state is there, as it says itself. */
  public static String clusterIn(Path source) throws IOException {
    var master = MasterStorage.identityIn(source);
    return master.isPresent()
        ? master.get().cluster().toString()
        : new Backup(source)
            .owner()
            .orElseThrow(
                () -> new IOException(source + " is neither a master directory nor a backup"));
  }

  /**
   * Makes {@code target}, which must be empty.
   *
   * @throws IOException if the source is damaged, or of another cluster
   */
  public Restored restore(Path source, Path target) throws IOException {
    String found = clusterIn(source);
    if (!found.equals(cluster.toString())) {
      throw new IOException(
          source + " belongs to another cluster (expected " + cluster + ", found " + found + ")");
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

  private Restored fromMaster(Path source, Path work, Path target) throws IOException {
    copyData(source, work);
    MasterStorage remains = UnsafeRecovery.remains(work);
    try (TableStore tables = RocksTables.open(remains.tables(), RocksMemory.small())) {
      MasterState state = new MasterState(tables);
      UnsafeRecovery.Extent extent = new UnsafeRecovery(remains, tables, state::apply).replay();
      return found(tables, state, extent, target);
    }
  }

  private Restored fromSnapshot(Path source, Path work, Path target) throws IOException {
    Path real = source.toRealPath();
    // Under its name, which may be all that says where it ends.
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
      return found(
          tables, new MasterState(tables), new UnsafeRecovery.Extent(tables.applied(), 0), target);
    }
  }

  private static void copyData(Path directory, Path copy) throws IOException {
    Files.createDirectories(copy);
    for (Path each : DataDirectory.entries(directory)) {
      DurableFiles.copyTree(each.toRealPath(), copy.resolve(each.getFileName()));
    }
  }

  private Restored found(
      TableStore tables, MasterState state, UnsafeRecovery.Extent extent, Path target)
      throws IOException {
    AppliedPosition last = extent.position();
    long floor = MasterState.behind(beyondChunk, idsLeftOut(host.clock().wallMillis()));
    tables.apply(
        new AppliedPosition(last.term(), last.index() + 1), () -> state.leaveOutIds(floor));
    MasterIdentity identity =
        UnsafeRecovery.found(
            target, cluster, logAddress, host.entropy().nextId(), host.entropy().nextId(), tables);
    return new Restored(identity, last, extent.replayed());
  }

  /**
   * The ids below a number that rises with the clock, faster than masters give them: so it is
   * beyond all that were given after earlier restores, whatever those began with. With a clock that
   * is behind it may be too low: chunkservers are refused then, and say how high it has to be.
   */
  static long idsLeftOut(long wallMillis) {
    long millis = wallMillis - FIRST.toEpochMilli();
    return Math.max(IDS_A_MINUTE, Math.multiplyExact(millis, IDS_A_MILLISECOND));
  }
}
