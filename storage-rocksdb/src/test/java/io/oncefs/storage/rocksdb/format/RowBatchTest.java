package io.oncefs.storage.rocksdb.format;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.oncefs.chunk.store.StoreRig;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Slice;
import io.oncefs.storage.rocksdb.RocksStoreProvider;
import io.oncefs.storage.rocksdb.database.Database;
import io.oncefs.storage.rocksdb.database.DeferredIndexWrites;
import io.oncefs.storage.rocksdb.space.OpenedDatabase;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.WriteBatch;

/** Tests the encoding of row batches, and the deferred writing of their rows to RocksDB. */
class RowBatchTest {
  private static final ChunkId CHUNK = new ChunkId(258);

  @TempDir Path temporary;
  private OpenedDatabase opened;
  private Database database;

  /** A handle obtained before any write. Reading through it does not flush the deferred rows. */
  private ColumnFamilyHandle rawBatches;

  @BeforeEach
  void open() throws Exception {
    Path directory = temporary.resolve("store");
    new RocksStoreProvider().format(directory, StoreRig.CLUSTER, StoreRig.STORE);
    opened = OpenedDatabase.open(directory, StoreRig.SETTINGS);
    database = opened.database();
    rawBatches = database.batches();
  }

  @AfterEach
  void close() {
    opened.close();
  }

  private static byte[] key(int number) {
    return Keys.place(CHUNK, number);
  }

  private void writeBatch(int lsn, int bytes) throws Exception {
    RowBatch rows = database.newBatch();
    rows.put(ColumnFamily.BATCHES, key(lsn), new byte[bytes]);
    database.write(rows);
  }

  @Test
  void matchesTheEncodingOfARocksDbWriteBatch() throws Exception {
    Slice payload = Slice.of(new byte[3 * Pieces.BYTES_MAX + 200]);
    new Random(5).nextBytes(payload.array());
    RowBatch later = database.newBatch();
    later.delete(ColumnFamily.REPLICAS, key(2));
    later.deleteRange(ColumnFamily.BULK, key(3), key(4));
    RowBatch actual = database.newBatch();
    actual.put(ColumnFamily.BATCHES, key(1), new byte[300]);
    actual.addAll(later);
    actual.putPayload(CHUNK, 77, payload, new Scratch());

    try (WriteBatch expected = new WriteBatch()) {
      expected.put(database.batches(), key(1), new byte[300]);
      expected.delete(database.replicas(), key(2));
      expected.deleteRange(database.bulk(), key(3), key(4));
      for (int at = 0; at < payload.length(); at += Pieces.BYTES_MAX) {
        int count = Math.min(Pieces.BYTES_MAX, payload.length() - at);
        int crc = Pieces.crc(CHUNK, 77 + at, payload.array(), at, count, new Scratch());
        ByteBuffer piece = ByteBuffer.allocate(count + Pieces.CRC_BYTES);
        piece.put(payload.array(), at, count).putInt(crc);
        expected.put(database.pieces(), key(77 + at), piece.array());
      }
      assertArrayEquals(expected.data(), actual.bytes().toBytes());
    }
  }

  @Test
  void defersBatchRowsUntilTheyAreRead() throws Exception {
    writeBatch(1, 10);

    assertNull(database.rocks().get(rawBatches, key(1)));
    assertNotNull(database.rocks().get(database.batches(), key(1)));
  }

  @Test
  void limitsTheDeferredRowsAndBytes() throws Exception {
    for (int lsn = 1; lsn <= DeferredIndexWrites.ROWS_MAX; lsn++) {
      writeBatch(lsn, 10);
    }
    assertNotNull(database.rocks().get(rawBatches, key(DeferredIndexWrites.ROWS_MAX)));

    writeBatch(100, DeferredIndexWrites.BYTES_MAX / 2);
    writeBatch(101, DeferredIndexWrites.BYTES_MAX / 2);
    assertNotNull(database.rocks().get(rawBatches, key(101)));
  }

  @Test
  void aDeferredRowDoesNotReappearAfterItsDeletion() throws Exception {
    writeBatch(1, 10);
    RowBatch erasure = database.newBatch();
    erasure.deleteRange(ColumnFamily.BATCHES, key(0), key(9));

    database.write(erasure);

    assertNull(database.rocks().get(database.batches(), key(1)));
  }

  /** The journal may be overwritten after a flush, so the flush must include the deferred rows. */
  @Test
  void aFlushIncludesDeferredRows() throws Exception {
    writeBatch(1, 10);

    try (FlushOptions awaited = new FlushOptions().setWaitForFlush(true)) {
      database.flush(awaited);
    }

    assertNotNull(database.rocks().get(rawBatches, key(1)));
    assertEquals(
        0, database.rocks().getLongProperty(rawBatches, "rocksdb.num-entries-active-mem-table"));
  }
}
