package io.oncefs.storage.rocksdb.extent;

import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.common.ChunkId;
import io.oncefs.storage.rocksdb.database.Database;
import io.oncefs.storage.rocksdb.format.CorruptRow;
import io.oncefs.storage.rocksdb.format.Keys;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Iterates over the extent rows as they were when the cursor was created. */
final class StoredExtentCursor implements ExtentCursor, AutoCloseable {
  private static final byte[] NONE = {};

  private final ExtentRows rows;
  private final ChunkId chunk;
  private final RocksIterator iterator;
  private byte[] key = NONE;
  private byte[] row = NONE;

  StoredExtentCursor(Database database, ChunkId chunk, ReadOptions options) {
    this.rows = new ExtentRows(database);
    this.chunk = chunk;
    this.iterator = database.rocks().newIterator(database.bulk(), options);
  }

  @Override
  public void seek(long offset) throws RocksDBException {
    iterator.seekForPrev(Keys.place(chunk, offset));
    load();
  }

  @Override
  public void next() throws RocksDBException {
    iterator.next();
    load();
  }

  private void load() throws RocksDBException {
    iterator.status();
    key = iterator.isValid() ? iterator.key() : NONE;
    if (isValid()) {
      row = iterator.value();
    }
  }

  @Override
  public boolean isValid() {
    return key.length == Keys.PLACE_BYTES && Keys.chunkOf(key) == chunk.value();
  }

  @Override
  public long start() {
    return Keys.numberOf(key);
  }

  @Override
  public Extent extent() throws StoreDamaged {
    try {
      return Extent.read(key, row);
    } catch (CorruptRow broken) {
      throw new StoreDamaged(chunk, start(), "an extent row is damaged", broken);
    }
  }

  @Override
  public boolean isCurrent() throws RocksDBException {
    return rows.isCurrent(key, row);
  }

  @Override
  public void close() {
    iterator.close();
  }
}
