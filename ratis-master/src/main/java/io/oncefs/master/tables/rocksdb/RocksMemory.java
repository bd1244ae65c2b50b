package io.oncefs.master.tables.rocksdb;

import io.oncefs.common.Checks;

/**
 * Limits the memory of the tables. The block cache, which includes index and filter blocks, and two
 * write buffers are off-heap. The row cache is on the heap.
 */
public record RocksMemory(long blockCacheBytes, long writeBufferBytes, long rowCacheBytes) {
  private static final long BYTES_MIN = 1 << 20;

  public RocksMemory {
    Checks.argument(
        blockCacheBytes >= BYTES_MIN && writeBufferBytes >= BYTES_MIN && rowCacheBytes >= BYTES_MIN,
        "cache %d, write buffer %d and cached rows %d must be at least %d bytes",
        blockCacheBytes,
        writeBufferBytes,
        rowCacheBytes,
        BYTES_MIN);
  }

  /** Returns the limits for a master in its own process, which are enough for a million files. */
  public static RocksMemory server() {
    return new RocksMemory(128L << 20, 32L << 20, 32L << 20);
  }

  /** Returns the limits for several masters in one process. */
  public static RocksMemory small() {
    return new RocksMemory(8L << 20, 4L << 20, 4L << 20);
  }
}
