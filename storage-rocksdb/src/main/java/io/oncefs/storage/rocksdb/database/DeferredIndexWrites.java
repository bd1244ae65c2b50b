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

  /** Null only once RocksDB has them all, so who finds that takes no lock. */
  private volatile @Nullable RowBatch waiting;

  /** What a reader met. Who writes next has to hear it: that ends the process. */
  private @Nullable RocksDBException refusal;

  DeferredIndexWrites(RocksDB rocks, WriteOptions unlogged, Supplier<RowBatch> empty) {
    this.rocks = rocks;
    this.unlogged = unlogged;
    this.empty = empty;
  }

  /** Takes the next rows; of two calls at once neither is the later one. */
  void write(RowBatch rows) throws RocksDBException {
    if (rows.onlyAddsBatches() && rows.size() < BYTES_MAX) {
      add(rows);
    } else {
      catchUp();
      give(rows);
    }
  }

  private synchronized void add(RowBatch rows) throws RocksDBException {
    if (refusal != null) {
      throw refusal;
    }
    RowBatch before = waiting;
    RowBatch all = before == null ? empty.get() : before;
    all.addAll(rows);
    waiting = all;
    if (all.count() >= ROWS_MAX || all.size() >= BYTES_MAX) {
      giveWaiting();
    }
  }

  /** Returns when RocksDB has all that was taken. What it refuses goes on waiting. */
  void catchUp() throws RocksDBException {
    if (waiting != null) {
      giveWaiting();
    }
  }

  private synchronized void giveWaiting() throws RocksDBException {
    RowBatch all = waiting;
    if (all != null) {
      try {
        give(all);
      } catch (RocksDBException stopped) {
        refusal = stopped;
        throw stopped;
      }
      waiting = null;
    }
  }

  private void give(RowBatch rows) throws RocksDBException {
    try (WriteBatch batch = rows.forRocksDb()) {
      rocks.write(unlogged, batch);
    }
  }
}
