package io.oncefs.master.tables.rocksdb;

import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.ByteCursor;
import io.oncefs.master.tables.ByteView;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/** Reads the database at a RocksDB snapshot. */
final class RocksView implements ByteView {
  private final RocksDatabase database;
  private final Snapshot snapshot;
  private final ReadOptions readOptions;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Takes over the caller's reference to the database. */
  RocksView(RocksDatabase retained) {
    this.database = retained;
    this.snapshot = retained.snapshot();
    this.readOptions = new ReadOptions().setSnapshot(snapshot);
  }

  @Override
  public AppliedPosition position() {
    requireOpen();
    return database.position(readOptions);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    requireOpen();
    return database.get(key, readOptions);
  }

  @Override
  public List<byte @Nullable []> getAll(List<byte[]> keys) {
    try (ByteCursor cursor = cursor()) {
      return Sweep.over(cursor, keys);
    }
  }

  @Override
  public ByteCursor cursor() {
    requireOpen();
    return new RocksCursor(database, database.iterator(readOptions), null);
  }

  @Override
  public ByteCursor cursor(byte[] lower, byte[] upper) {
    requireOpen();
    BoundedReads bounds = new BoundedReads(lower, upper, snapshot);
    return new RocksCursor(database, database.iterator(bounds.options()), bounds);
  }

  private void requireOpen() {
    if (closed.get()) {
      throw new IllegalStateException("the view is closed");
    }
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      readOptions.close();
      database.release(snapshot);
      database.release();
    }
  }
}
