package io.oncefs.storage.rocksdb.extent;

import io.oncefs.chunk.store.StoreDamaged;
import org.rocksdb.RocksDBException;

/** Iterates over the extents of one chunk. */
interface ExtentCursor {
  /** Moves to the last extent that starts at or before this offset. */
  void seek(long offset) throws RocksDBException;

  void next() throws RocksDBException;

  boolean isValid();

  /** Returns the chunk offset of the current extent's first byte. */
  long start();

  Extent extent() throws StoreDamaged;

  /** Whether the current extent is known to still belong to the chunk. */
  boolean isCurrent() throws RocksDBException;
}
