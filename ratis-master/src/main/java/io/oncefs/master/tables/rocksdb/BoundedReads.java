package io.oncefs.master.tables.rocksdb;

import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/**
 * Holds the read options of an iterator with key bounds. Without bounds, an iterator over an empty
 * range would scan all the tombstones after it, even those of other tables.
 */
final class BoundedReads implements AutoCloseable {
  private final Slice lower;
  private final Slice upper;
  private final ReadOptions options;

  /**
   * @param snapshot the snapshot to read; null for the latest state
   */
  BoundedReads(byte[] lower, byte[] upper, @Nullable Snapshot snapshot) {
    this.lower = new Slice(lower);
    this.upper = new Slice(upper);
    this.options =
        new ReadOptions().setIterateLowerBound(this.lower).setIterateUpperBound(this.upper);
    if (snapshot != null) {
      options.setSnapshot(snapshot);
    }
  }

  ReadOptions options() {
    return options;
  }

  /** Frees the options. Close the iterator first. */
  @Override
  public void close() {
    options.close();
    lower.close();
    upper.close();
  }
}
