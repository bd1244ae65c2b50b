package io.oncefs.storage.rocksdb.database;

import io.oncefs.storage.rocksdb.format.RowBatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Delays the RocksDB writes of batch rows that are already in the journal. Those rows are seldom
 * read, and one large write costs little more than a small one. They are written when enough have
 * gathered, or before they are read.
 */
public final class DeferredIndexWrites {
  public static final int ROWS_MAX = 64;
  public static final int BYTES_MAX = 64 << 10;

  private final RocksDB rocks;
  private final WriteOptions unlogged;
  private final Supplier<RowBatch> empty;

  /** Becomes null only after RocksDB has the rows, so a reader that sees null needs no lock. */
  private volatile @Nullable RowBatch waiting;

  /** A failure that a reader hit. The next write must throw it, which stops the process. */
  private @Nullable RocksDBException failure;

  DeferredIndexWrites(RocksDB rocks, WriteOptions unlogged, Supplier<RowBatch> empty) {
    this.rocks = rocks;
    this.unlogged = unlogged;
    this.empty = empty;
  }

  /** Accepts rows. Concurrent calls have no defined order. */
  void write(RowBatch rows) throws RocksDBException {
    if (rows.onlyAddsBatches() && rows.size() < BYTES_MAX) {
      add(rows);
    } else {
      catchUp();
      writeNow(rows);
    }
  }

  private synchronized void add(RowBatch rows) throws RocksDBException {
    if (failure != null) {
      throw failure;
    }
    RowBatch before = waiting;
    RowBatch all = before == null ? empty.get() : before;
    all.addAll(rows);
    waiting = all;
    if (all.count() >= ROWS_MAX || all.size() >= BYTES_MAX) {
      writeWaiting();
    }
  }

  /** Writes all deferred rows. If RocksDB refuses them, they stay deferred. */
  void catchUp() throws RocksDBException {
    if (waiting != null) {
      writeWaiting();
    }
  }

  private synchronized void writeWaiting() throws RocksDBException {
    RowBatch all = waiting;
    if (all != null) {
      try {
        writeNow(all);
      } catch (RocksDBException stopped) {
        failure = stopped;
        throw stopped;
      }
      waiting = null;
    }
  }

  private void writeNow(RowBatch rows) throws RocksDBException {
    try (WriteBatch batch = rows.forRocksDb()) {
      rocks.write(unlogged, batch);
    }
  }
}
