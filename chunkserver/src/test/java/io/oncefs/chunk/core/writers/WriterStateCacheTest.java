package io.oncefs.chunk.core.writers;

import static io.oncefs.chunk.core.CoreFixture.HERE;
import static io.oncefs.chunk.core.CoreFixture.SECOND;
import static io.oncefs.chunk.core.CoreFixture.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.core.CoreFixture;
import io.oncefs.chunk.engine.ChunkLoader;
import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.StoreException;
import io.oncefs.chunk.store.WriteUnit;
import io.oncefs.chunk.store.memory.MemoryDisk;
import io.oncefs.common.ChunkId;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterEpoch;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.WriterRow;
import io.oncefs.protocol.WriterTable;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests the cache of writer tables that are built as batches arrive, against tables rebuilt from
 * the store.
 */
class WriterStateCacheTest {
  private static final long BYTES_MAX = 32 << 10;
  private static final long HELD_NANOS = 7_000_000_000L;

  private final ChunkStore store = new MemoryDisk(new ClusterId(new Id128(1, 1)), HERE).open();
  private final WriterStateCache cache = new WriterStateCache(BYTES_MAX);
  private long chunks;
  private long sequence;

  /** A replica that is being written. */
  private final class OpenReplica {
    final ChunkId chunk = new ChunkId(++chunks);
    final List<Position> positions = new ArrayList<>(List.of(Position.ZERO));
    long committed;

    OpenReplica(WriterTable inherited) throws StoreException {
      ChunkDescription template = CoreFixture.chunkLedBy(SECOND, HERE, THIRD);
      FirstBatch first =
          new FirstBatch(
              new ChunkDescription(chunk, template.file(), 0, 1 << 20, template.replicas(), null),
              inherited);
      positions.add(first.after(Position.ZERO));
      store(new Change.Create(first, end()));
    }

    Position end() {
      return positions.get(positions.size() - 1);
    }

    /**
     * Appends a batch that marks all earlier batches as committed, except the last {@code
     * uncommitted}.
     */
    void append(int uncommitted, IdempotencyRecord... records) throws StoreException {
      Batch batch = new Batch(List.of(records), Slice.EMPTY);
      Position before = end();
      positions.add(batch.after(before));
      committed = Math.max(committed, before.lsn() - uncommitted);
      store(new Change.Append(chunk, before, batch, end(), committed));
    }

    @Nullable WriterTable sealAt(Position at) throws StoreException {
      store(new Change.Seal(chunk, at));
      return cache.tableAt(chunk, at, HELD_NANOS);
    }
  }

  private void store(Change change) throws StoreException {
    store.commit(new WriteUnit().add(change));
    cache.stored(change);
    assertTrue(cache.memoryBytes() <= BYTES_MAX);
  }

  private IdempotencyRecord next(int writer) {
    sequence++;
    return record(RecordKind.REFUSED, writer, sequence, Math.max(0, sequence - 20));
  }

  private static IdempotencyRecord record(RecordKind kind, int writer, long sequence, long acked) {
    return new IdempotencyRecord(
        kind, CoreFixture.random(writer), new WriterEpoch(0), 0, sequence, acked, 0, 0, 0);
  }

  @Test
  void matchesTheStoreAtEverySealPosition() throws StoreException {
    SplittableRandom random = new SplittableRandom(1);
    WriterTable table = WriterTable.EMPTY;
    for (int i = 0; i < 200; i++) {
      OpenReplica replica = new OpenReplica(table);
      for (int batches = random.nextInt(8); batches > 0; batches--) {
        IdempotencyRecord evicted = record(RecordKind.EVICT_WRITER, random.nextInt(12), 0, 0);
        replica.append(random.nextInt(4), next(random.nextInt(12)), evicted, next(0));
      }
      int least = (int) Math.max(1, replica.committed);
      Position at = replica.positions.get(random.nextInt(least, replica.positions.size()));
      table = replica.sealAt(at);
      assertNotNull(table);
      assertEquals(ChunkLoader.writersAsOf(store, replica.chunk, at, HELD_NANOS), table);
    }
  }

  @Test
  void onlyWritersWithoutRecordsInTheChunkAge() throws StoreException {
    OpenReplica before = new OpenReplica(WriterTable.EMPTY);
    before.append(0, next(1), next(2));
    OpenReplica replica = new OpenReplica(before.sealAt(before.end()));
    replica.append(0, next(2));
    List<WriterRow> rows = replica.sealAt(replica.end()).rows();
    assertEquals(List.of(7_000L, 0L), rows.stream().map(WriterRow::idleMillis).toList());
  }

  @Test
  void hasNoTableForADivergedPosition() throws StoreException {
    OpenReplica replica = new OpenReplica(WriterTable.EMPTY);
    replica.append(0, next(1));
    Position at = replica.end();
    assertNotNull(replica.sealAt(at));
    Position diverged = new Position(at.lsn(), at.length(), at.digest().with(1));
    assertNull(cache.tableAt(replica.chunk, diverged, 0));
  }

  @Test
  void hasNoTableForContradictoryRecords() throws StoreException {
    OpenReplica replica = new OpenReplica(WriterTable.EMPTY);
    IdempotencyRecord twice = next(1);
    replica.append(0, twice, twice);
    replica.append(0, next(1));
    assertNull(replica.sealAt(replica.end()));
  }

  @Test
  void evictsIdleChunksAndKeepsActiveOnes() throws StoreException {
    OpenReplica idle = new OpenReplica(WriterTable.EMPTY);
    OpenReplica busy = new OpenReplica(WriterTable.EMPTY);
    for (int i = 0; i < 200; i++) {
      new OpenReplica(WriterTable.EMPTY).append(0, next(1));
      busy.append(0, next(2));
    }
    assertNotNull(busy.sealAt(busy.end()));
    idle.append(0, next(3));
    assertNull(idle.sealAt(idle.end()));
  }

  @Test
  void dropsALargeTableWithoutEvictingOthers() throws StoreException {
    OpenReplica small = new OpenReplica(WriterTable.EMPTY);
    OpenReplica large = new OpenReplica(WriterTable.EMPTY);
    for (int writer = 0; writer < 200; writer++) {
      large.append(0, next(writer));
    }
    assertNull(large.sealAt(large.end()));
    OpenReplica successor =
        new OpenReplica(ChunkLoader.writersAsOf(store, large.chunk, large.end(), 0));
    assertNull(successor.sealAt(successor.end()));
    assertNotNull(small.sealAt(small.end()));
  }

  @Test
  void dropsAChunkThatNeverCommitsWithoutEvictingOthers() throws StoreException {
    OpenReplica small = new OpenReplica(WriterTable.EMPTY);
    OpenReplica endless = new OpenReplica(WriterTable.EMPTY);
    for (int i = 0; i < 200; i++) {
      endless.append(Integer.MAX_VALUE, next(1));
    }
    assertNull(endless.sealAt(endless.end()));
    assertNotNull(small.sealAt(small.end()));
  }

  @Test
  void releasesTheMemoryOfADroppedChunk() throws StoreException {
    OpenReplica replica = new OpenReplica(WriterTable.EMPTY);
    replica.append(0, next(1));
    replica.append(0, next(2));
    store(new Change.Drop(replica.chunk));
    assertEquals(0, cache.memoryBytes());
  }
}
