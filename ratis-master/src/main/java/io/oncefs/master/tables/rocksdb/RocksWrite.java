package io.oncefs.master.tables.rocksdb;

import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.ByteCursor;
import io.oncefs.master.tables.ByteWrite;
import io.oncefs.master.tables.TableStoreException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatchWithIndex;

/** Collects writes in an indexed batch, which reads can see, and commits them atomically. */
final class RocksWrite implements ByteWrite {
  private static final boolean OVERWRITE_KEYS = true;

  /** Fewer rows are not worth a cursor. */
  private static final int SWEEP_KEYS_MIN = 8;

  private final RocksDatabase database;
  private final AppliedPosition from;
  private final Consumer<AppliedPosition> committed;
  private final WriteBatchWithIndex batch = new WriteBatchWithIndex(OVERWRITE_KEYS);

  RocksWrite(RocksDatabase database, AppliedPosition from, Consumer<AppliedPosition> committed) {
    this.from = from;
    this.database = database.retained();
    this.committed = committed;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return database.get(batch, key);
  }

  @Override
  public List<byte @Nullable []> getAll(List<byte[]> keys) {
    if (keys.size() < SWEEP_KEYS_MIN) {
      return ByteWrite.super.getAll(keys);
    }
    byte[] last = Collections.max(keys, Arrays::compareUnsigned);
    try (ByteCursor cursor =
        cursor(
            Collections.min(keys, Arrays::compareUnsigned), Arrays.copyOf(last, last.length + 1))) {
      return Sweep.over(cursor, keys);
    }
  }

  @Override
  public ByteCursor cursor() {
    return new RocksCursor(database, database.iterator(batch), null);
  }

  @Override
  public ByteCursor cursor(byte[] lower, byte[] upper) {
    BoundedReads bounds = new BoundedReads(lower, upper, null);
    return new RocksCursor(database, database.iterator(batch, bounds.options()), bounds);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    try {
      batch.put(key, value);
    } catch (RocksDBException e) {
      throw new TableStoreException("cannot add to the batch", e);
    }
  }

  @Override
  public void delete(byte[] key) {
    try {
      batch.delete(key);
    } catch (RocksDBException e) {
      throw new TableStoreException("cannot add to the batch", e);
    }
  }

  @Override
  public void commit(AppliedPosition position) {
    put(StoredPosition.KEY, StoredPosition.encode(position));
    try {
      batch.merge(StoredSteps.KEY, StoredSteps.between(from, position));
      database.write(batch);
    } catch (RocksDBException e) {
      throw database.failure("cannot write the entry at " + position, e);
    }
    committed.accept(position);
  }

  @Override
  public void close() {
    batch.close();
    database.release();
  }
}
