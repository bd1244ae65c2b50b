package io.oncefs.master.tables;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Caches rows as of the last entry, under a version number that works like a seqlock. A version
 * ends before the engine is changed, and the next begins once the cache is updated. So a reader
 * whose version is still current after a lookup has seen a row of that version. Thread-safe, with a
 * single writer.
 */
final class RowCache {
  /** The absence of a version. Nothing is found or cached under it. */
  static final long NONE = -1;

  /** Odd while the engine is being changed. */
  private volatile long state;

  private final Cache<RowKey, CachedRow> rows;

  RowCache(long bytes) {
    this.rows =
        Caffeine.newBuilder()
            .maximumWeight(bytes)
            .weigher((RowKey key, CachedRow row) -> key.weight() + row.weight())
            // Readers run the eviction, so the cache needs no threads. Eviction is partly random,
            // even in a simulation, but no result depends on it.
            .executor(Runnable::run)
            .build();
  }

  /** Returns the current version, or {@link #NONE} during a change. */
  long version() {
    long now = state;
    return isChanging(now) ? NONE : now;
  }

  boolean isCurrent(long version) {
    return state == version;
  }

  /** Returns the row if it is cached and the version is still current; otherwise null. */
  @Nullable CachedRow find(RowKey key, long version) {
    if (!isCurrent(version)) {
      return null;
    }
    CachedRow row = rows.getIfPresent(key);
    return isCurrent(version) ? row : null;
  }

  /** Caches a row that was read from the engine, unless the version has ended in the meantime. */
  synchronized void put(RowKey key, CachedRow row, long version) {
    if (isCurrent(version)) {
      rows.put(key, row);
    }
  }

  /** Changes the engine, and then updates those of the written rows that are cached. */
  void change(Map<RowKey, CachedRow> written, Runnable engine) {
    update(engine, () -> written.forEach(rows.asMap()::replace));
  }

  /** Changes the engine in an unknown set of rows, and then empties the cache. */
  void replaceAll(Runnable engine) {
    update(engine, rows::invalidateAll);
  }

  private void update(Runnable engine, Runnable updateCache) {
    endVersion();
    try {
      engine.run();
    } catch (RuntimeException | Error failed) {
      // The set of rows that were written is unknown.
      rows.invalidateAll();
      beginVersion();
      throw failed;
    }
    updateCache.run();
    beginVersion();
  }

  /** Ends the current version. It is synchronized, so it waits for a concurrent {@link #put}. */
  private synchronized void endVersion() {
    if (isChanging(state)) {
      // The last update of the cache failed.
      rows.invalidateAll();
    } else {
      state++;
    }
  }

  private synchronized void beginVersion() {
    state++;
  }

  private static boolean isChanging(long state) {
    return state % 2 != 0;
  }
}
