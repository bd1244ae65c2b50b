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

/** Tables that were folded as their batches came, against those folded from the store. */
class WriterStateCacheTest {
  private static final long BYTES_MAX = 32 << 10;
  private static final long HELD_NANOS = 7_000_000_000L;

  private final ChunkStore store = new MemoryDisk(new ClusterId(new Id128(1, 1)), HERE).open();
  private final WriterStateCache folds = new WriterStateCache(BYTES_MAX);
  private long chunks;
  private long sequence;

  /** A replica that is being written. */
  private final class Written {
    final ChunkId chunk = new ChunkId(++chunks);
    final List<Position> positions = new ArrayList<>(List.of(Position.ZERO));
    long committed;

    Written(WriterTable inherited) throws StoreException {
      ChunkDescription led = CoreFixture.chunkLedBy(SECOND, HERE, THIRD);
      FirstBatch first =
          new FirstBatch(
              new ChunkDescription(chunk, led.file(), 0, 1 << 20, led.replicas(), null), inherited);
      positions.add(first.after(Position.ZERO));
      store(new Change.Create(first, end()));
    }

    Position end() {
      return positions.get(positions.size() - 1);
    }

    /** One more batch, which says that all but so many before it are committed. */
    void append(int uncommitted, IdempotencyRecord... records) throws StoreException {
      Batch batch = new Batch(List.of(records), Slice.EMPTY);
      Position before = end();
      positions.add(batch.after(before));
      committed = Math.max(committed, before.lsn() - uncommitted);
      store(new Change.Append(chunk, before, batch, end(), committed));
    }

    @Nullable WriterTable sealAt(Position at) throws StoreException {
      store(new Change.Seal(chunk, at));
      return folds.tableAt(chunk, at, HELD_NANOS);
    }
  }

  private void store(Change change) throws StoreException {
    store.commit(new WriteUnit().add(change));
    folds.stored(change);
    assertTrue(folds.memoryBytes() <= BYTES_MAX);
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
  void whereverAChunkIsCutItsTableIsThatOfTheStore() throws StoreException {
    SplittableRandom random = new SplittableRandom(1);
    WriterTable table = WriterTable.EMPTY;
    for (int i = 0; i < 200; i++) {
      Written written = new Written(table);
      for (int batches = random.nextInt(8); batches > 0; batches--) {
        IdempotencyRecord evicted = record(RecordKind.EVICT_WRITER, random.nextInt(12), 0, 0);
        written.append(random.nextInt(4), next(random.nextInt(12)), evicted, next(0));
      }
      int least = (int) Math.max(1, written.committed);
      Position at = written.positions.get(random.nextInt(least, written.positions.size()));
      table = written.sealAt(at);
      assertNotNull(table);
      assertEquals(ChunkLoader.writersAsOf(store, written.chunk, at, HELD_NANOS), table);
    }
  }

  @Test
  void onlyWritersOfWhomTheChunkHoldsNothingHaveAged() throws StoreException {
    Written before = new Written(WriterTable.EMPTY);
    before.append(0, next(1), next(2));
    Written written = new Written(before.sealAt(before.end()));
    written.append(0, next(2));
    List<WriterRow> rows = written.sealAt(written.end()).rows();
    assertEquals(List.of(7_000L, 0L), rows.stream().map(WriterRow::idleMillis).toList());
  }

  @Test
  void thereIsNoTableOfAnotherPosition() throws StoreException {
    Written written = new Written(WriterTable.EMPTY);
    written.append(0, next(1));
    Position at = written.end();
    assertNotNull(written.sealAt(at));
    Position diverged = new Position(at.lsn(), at.length(), at.digest().with(1));
    assertNull(folds.tableAt(written.chunk, diverged, 0));
  }

  @Test
  void thereIsNoneOfRecordsThatContradictEachOther() throws StoreException {
    Written written = new Written(WriterTable.EMPTY);
    IdempotencyRecord twice = next(1);
    written.append(0, twice, twice);
    written.append(0, next(1));
    assertNull(written.sealAt(written.end()));
  }

  @Test
  void aChunkThatIsWrittenToStaysWhileOthersComeAndGo() throws StoreException {
    Written idle = new Written(WriterTable.EMPTY);
    Written busy = new Written(WriterTable.EMPTY);
    for (int i = 0; i < 200; i++) {
      new Written(WriterTable.EMPTY).append(0, next(1));
      busy.append(0, next(2));
    }
    assertNotNull(busy.sealAt(busy.end()));
    idle.append(0, next(3));
    assertNull(idle.sealAt(idle.end()));
  }

  @Test
  void aLargeTableIsLetGoAndPushesOutNoOther() throws StoreException {
    Written small = new Written(WriterTable.EMPTY);
    Written large = new Written(WriterTable.EMPTY);
    for (int writer = 0; writer < 200; writer++) {
      large.append(0, next(writer));
    }
    assertNull(large.sealAt(large.end()));
    Written heir = new Written(ChunkLoader.writersAsOf(store, large.chunk, large.end(), 0));
    assertNull(heir.sealAt(heir.end()));
    assertNotNull(small.sealAt(small.end()));
  }

  @Test
  void aChunkWhosePrimaryCommitsNothingPushesOutNoOther() throws StoreException {
    Written small = new Written(WriterTable.EMPTY);
    Written endless = new Written(WriterTable.EMPTY);
    for (int i = 0; i < 200; i++) {
      endless.append(Integer.MAX_VALUE, next(1));
    }
    assertNull(endless.sealAt(endless.end()));
    assertNotNull(small.sealAt(small.end()));
  }

  @Test
  void nothingIsLeftOfADroppedChunk() throws StoreException {
    Written written = new Written(WriterTable.EMPTY);
    written.append(0, next(1));
    written.append(0, next(2));
    store(new Change.Drop(written.chunk));
    assertEquals(0, folds.memoryBytes());
  }
}
