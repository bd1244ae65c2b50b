package io.oncefs.storage.rocksdb.database;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.OpeningCount;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.chunk.store.StoredReplica.Phase;
import io.oncefs.chunk.store.UnitPlan;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.storage.rocksdb.disk.ReadErrors;
import io.oncefs.storage.rocksdb.format.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * The committed state of replicas. Unsealed replicas that this process has written are cached. Each
 * chunk has one writer, whose commits update the cache, so it is never older than the disk. Sealed
 * replicas and bare fences are too many to cache, and are read on demand.
 */
public final class ReplicaStates implements UnitPlan.View {
  private final Database database;
  private final ReplicaRows rows;
  private final Map<ChunkId, StoredReplica> unsealed = new ConcurrentHashMap<>();
  private final ChunkStore.Opening opening;
  private final AtomicLong chunks;
  private volatile long floor;

  public ReplicaStates(Database database, ReplicaRows rows, long floor)
      throws ReadFailed, StoreDamaged {
    this.database = database;
    this.rows = rows;
    this.floor = floor;
    OpeningCount count = new OpeningCount();
    rows.forEach(chunk -> null, count);
    this.opening = count.done();
    this.chunks = new AtomicLong(opening.replicas());
  }

  public ChunkStore.Opening opening() {
    return opening;
  }

  @Override
  public @Nullable StoredReplica replica(ChunkId chunk) throws ReadFailed, StoreDamaged {
    StoredReplica known = unsealed.get(chunk);
    return known != null ? known : rows.replica(chunk);
  }

  /** Returns the cached state of a replica, or null. */
  public @Nullable StoredReplica known(ChunkId chunk) {
    return unsealed.get(chunk);
  }

  @Override
  public @Nullable Position positionAt(ChunkId chunk, long lsn) throws ReadFailed, StoreDamaged {
    StoredReplica replica = replica(chunk);
    if (replica == null || lsn > replica.prepared().lsn()) {
      return null;
    }
    if (lsn == replica.prepared().lsn()) {
      return replica.prepared();
    }
    return lsn == 0 ? Position.ZERO : rows.positionBefore(chunk, lsn);
  }

  @Override
  public Iterable<ChunkId> withoutDescription(long below, int max) throws ReadFailed, StoreDamaged {
    List<ChunkId> found = new ArrayList<>();
    try (RocksIterator keys = database.rocks().newIterator(database.meta(), database.reads())) {
      for (keys.seek(Keys.withoutDescription(1)); keys.isValid(); keys.next()) {
        long chunk = Keys.chunkWithoutDescription(keys.key());
        if (chunk == 0 || chunk >= below || found.size() == max) {
          break;
        }
        found.add(new ChunkId(chunk));
      }
      keys.status();
      return found;
    } catch (RocksDBException unreadable) {
      throw ReadErrors.damage("the fences of unknown chunks cannot be read", unreadable);
    }
  }

  @Override
  public long floor() {
    return floor;
  }

  /** Returns the number of replicas that have a description. */
  public long chunks() {
    return chunks.get();
  }

  /** Applies the outcome of a durable unit. */
  public void committed(UnitPlan plan) {
    // Raise the floor first, because it replaces the fences that are removed below.
    if (plan.floor() > floor) {
      floor = plan.floor();
    }
    for (Map.Entry<ChunkId, @Nullable StoredReplica> each : plan.outcomes().entrySet()) {
      StoredReplica state = each.getValue();
      if (state == null || state.phase() == Phase.SEALED || state.description() == null) {
        unsealed.remove(each.getKey());
      } else {
        unsealed.put(each.getKey(), state);
      }
    }
    chunks.addAndGet(plan.chunksAdded());
  }
}
