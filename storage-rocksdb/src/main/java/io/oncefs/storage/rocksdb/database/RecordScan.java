package io.oncefs.storage.rocksdb.database;

import io.oncefs.chunk.store.ChunkStore.RecordVisitor;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.common.ChunkId;
import io.oncefs.storage.rocksdb.disk.ReadErrors;
import io.oncefs.storage.rocksdb.format.BatchRow;
import io.oncefs.storage.rocksdb.format.CorruptRow;
import io.oncefs.storage.rocksdb.format.Keys;
import io.oncefs.storage.rocksdb.format.RowReader;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Visits the records of a range of batches. */
public final class RecordScan {
  private final Database database;

  public RecordScan(Database database) {
    this.database = database;
  }

  public void run(ChunkId chunk, long fromLsn, long toLsn, RecordVisitor visitor)
      throws ReadFailed, StoreDamaged {
    long lsn = fromLsn;
    try (RocksIterator rows = database.rocks().newIterator(database.batches(), database.reads())) {
      rows.seek(Keys.place(chunk, lsn));
      boolean more = true;
      while (more && lsn < toLsn && rows.isValid()) {
        byte[] key = rows.key();
        if (Keys.chunkOf(key) != chunk.value()) {
          return;
        }
        RowReader.check(Keys.numberOf(key) == lsn, "batch " + lsn + " is missing");
        BatchRow batch = BatchRow.read(key, rows.value());
        more = visitor.batch(batch.before(), batch.records());
        lsn++;
        rows.next();
      }
      rows.status();
    } catch (RocksDBException | CorruptRow unreadable) {
      throw ReadErrors.damage(chunk, 0, "batch " + lsn + " cannot be read", unreadable);
    }
  }
}
