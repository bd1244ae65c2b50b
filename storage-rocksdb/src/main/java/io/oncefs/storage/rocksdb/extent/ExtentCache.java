package io.oncefs.storage.rocksdb.extent;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.chunk.store.StoredReplica.Phase;
import io.oncefs.common.ChunkId;
import io.oncefs.storage.rocksdb.database.ReplicaStates;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Caches the extents of sealed chunks for small reads. A chunk is loaded on its second read among
 * the last few hundred, so a workload that does not fit keeps looking up single rows. Code that
 * erases or flushes batches of a sealed chunk must call {@link #changed} once that is durable.
 * Thread-safe.
 */
public final class ExtentCache {
  private static final int MISSED_MAX = 512;

  private final ReplicaStates states;
  private final Rows rows;
  private final Cache<ChunkId, ChunkExtents> chunks;

  /** Some of the chunks that missed the cache most recently. */
  private final Set<ChunkId> missed = ConcurrentHashMap.newKeySet();

  /**
   * Counts invalidations, so that extents loaded before one are not cached after it. Guarded by
   * this.
   */
  private long changes;

  /**
   * @param bytes the memory limit
   */
  public ExtentCache(ReplicaStates states, Rows rows, long bytes) {
    this.states = states;
    this.rows = rows;
    this.chunks =
        Caffeine.newBuilder()
            .maximumWeight(bytes)
            .weigher((ChunkId chunk, ChunkExtents extents) -> extents.weight())
            .executor(Runnable::run)
            .build();
  }

  /**
   * Returns all extents of the chunk, or null if it is not sealed, is read for the first time, or
   * has too many.
   */
  @Nullable ChunkExtents of(ChunkId chunk) throws ReadFailed, StoreDamaged, RocksDBException {
    ChunkExtents cached = chunks.getIfPresent(chunk);
    if (cached == null) {
      long seen = changes();
      StoredReplica replica = states.replica(chunk);
      if (replica == null || replica.phase() != Phase.SEALED) {
        return null;
      }
      if (!missed.remove(chunk)) {
        noteMiss(chunk);
        return null;
      }
      cached = rows.all(chunk);
      put(chunk, cached, seen);
    }
    return cached.isComplete() ? cached : null;
  }

  private void noteMiss(ChunkId chunk) {
    if (missed.size() >= MISSED_MAX) {
      missed.clear();
    }
    missed.add(chunk);
  }

  private synchronized long changes() {
    return changes;
  }

  private synchronized void put(ChunkId chunk, ChunkExtents extents, long seen) {
    if (changes == seen) {
      chunks.put(chunk, extents);
    }
  }

  /** Invalidates a chunk whose rows have changed durably. */
  public synchronized void changed(ChunkId chunk) {
    changes++;
    chunks.invalidate(chunk);
  }

  /** Loads the extents of a chunk. */
  public interface Rows {
    ChunkExtents all(ChunkId chunk) throws RocksDBException;
  }
}
