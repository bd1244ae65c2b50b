package io.oncefs.master.tables.rocksdb;

import io.oncefs.master.tables.ByteCursor;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Wraps a native iterator, and keeps its database open. */
final class RocksCursor implements ByteCursor {
  private final RocksDatabase database;
  private final RocksIterator iterator;
  private final @Nullable BoundedReads bounds;
  private boolean closed;

  /**
   * @param bounds the iterator's read options, which are closed with it; null if it does not own
   *     its options
   */
  RocksCursor(RocksDatabase database, RocksIterator iterator, @Nullable BoundedReads bounds) {
    this.database = database.retained();
    this.iterator = iterator;
    this.bounds = bounds;
  }

  @Override
  public boolean seek(byte[] key) {
    iterator.seek(key);
    return onRow();
  }

  @Override
  public boolean seekBefore(byte[] key) {
    iterator.seekForPrev(key);
    if (onRow() && Arrays.equals(iterator.key(), key)) {
      iterator.prev();
    }
    return onRow();
  }

  @Override
  public boolean next() {
    iterator.next();
    return onRow();
  }

  @Override
  public boolean previous() {
    iterator.prev();
    return onRow();
  }

  /**
   * Whether the iterator is on a row. An iterator that hit an error looks exhausted, so its status
   * is checked too.
   */
  private boolean onRow() {
    if (iterator.isValid()) {
      return true;
    }
    try {
      iterator.status();
    } catch (RocksDBException e) {
      throw database.unreadable(e);
    }
    return false;
  }

  @Override
  public byte[] key() {
    return iterator.key();
  }

  @Override
  public byte[] value() {
    return iterator.value();
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      iterator.close();
      if (bounds != null) {
        bounds.close();
      }
      database.release();
    }
  }
}
