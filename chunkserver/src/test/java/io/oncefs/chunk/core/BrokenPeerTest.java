package io.oncefs.chunk.core;

import static io.oncefs.chunk.core.CoreFixture.CHUNK;
import static io.oncefs.chunk.core.CoreFixture.HERE;
import static io.oncefs.chunk.core.CoreFixture.SECOND;
import static io.oncefs.chunk.core.CoreFixture.THIRD;
import static io.oncefs.chunk.core.CoreFixture.append;
import static io.oncefs.chunk.core.CoreFixture.chunkLedBy;
import static io.oncefs.chunk.core.CoreFixture.prepare;
import static io.oncefs.chunk.core.CoreFixture.random;
import static io.oncefs.chunk.core.CoreFixture.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.core.CoreFixture.Call;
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
import io.oncefs.common.WriterId;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkDescription.Predecessor;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkReply.WriterOpened;
import io.oncefs.protocol.ChunkRequest.OpenChunk;
import io.oncefs.protocol.ChunkRequest.OpenWriter;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.WriterRow;
import io.oncefs.protocol.WriterTable;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests messages that no correct server would send. They must be refused without stopping this
 * server.
 */
class BrokenPeerTest {
  private static final WriterId NAMED = WriterId.named("ingest-7");
  private static final WriterEpoch LAST = new WriterEpoch(Long.MAX_VALUE);

  private static IdempotencyRecord change(RecordKind kind, WriterId writer, WriterEpoch epoch) {
    return new IdempotencyRecord(kind, writer, epoch, 1, 0, 0, 1_000, 0, 0);
  }

  private static IdempotencyRecord refused(WriterId writer, long epoch, long sequence) {
    return new IdempotencyRecord(
        RecordKind.REFUSED, writer, new WriterEpoch(epoch), 0, sequence, 0, 1_000, 0, 0);
  }

  private static Batch batch(IdempotencyRecord... records) {
    return new Batch(List.of(records), Slice.EMPTY);
  }

  static List<Batch> contradictions() {
    WriterEpoch one = new WriterEpoch(1);
    return List.of(
        batch(refused(random(1), 0, 2), refused(random(1), 0, 2)),
        batch(refused(random(1), 0, 0)),
        batch(refused(NAMED, 1, 1)),
        batch(change(RecordKind.OPEN_WRITER, NAMED, new WriterEpoch(0))),
        batch(
            change(RecordKind.OPEN_WRITER, NAMED, one),
            change(RecordKind.OPEN_WRITER, WriterId.named("other"), one)),
        batch(change(RecordKind.CLOSE_WRITER, random(1), new WriterEpoch(0))),
        batch(change(RecordKind.EXPIRE_WRITER, NAMED, one)),
        batch(
            change(RecordKind.OPEN_WRITER, NAMED, one),
            change(RecordKind.EVICT_WRITER, NAMED, one)));
  }

  /** Each record is valid on its own, so replicas store them. */
  @ParameterizedTest
  @MethodSource("contradictions")
  void recordsThatContradictEachOtherGiveNoWriterTable(Batch contradiction) throws StoreException {
    FirstBatch first = new FirstBatch(chunkLedBy(SECOND, HERE), WriterTable.EMPTY);
    Position begin = first.after(Position.ZERO);
    Position end = contradiction.after(begin);
    ChunkStore store = new MemoryDisk(new ClusterId(new Id128(1, 1)), HERE).open();
    WriteUnit unit = new WriteUnit();
    unit.add(new Change.Create(first, begin));
    unit.add(new Change.Append(CHUNK, begin, contradiction, end, 1));
    store.commit(unit);
    assertNull(ChunkLoader.writersAsOf(store, CHUNK, end, 0));
  }

  @Test
  void refusesTheMaximumEpoch() {
    CoreFixture fixture = new CoreFixture();
    FirstBatch first = new FirstBatch(chunkLedBy(SECOND, HERE, THIRD), WriterTable.EMPTY);
    fixture.ask(prepare(Position.ZERO, first, 0));
    fixture.durable();
    Position at = first.after(Position.ZERO);
    Batch last = batch(change(RecordKind.OPEN_WRITER, NAMED, LAST));
    assertEquals(Code.INVALID, fixture.ask(prepare(at, last, 0)).refused());
  }

  private static WriterRow row(WriterId writer, WriterEpoch epoch, long idleMillis) {
    return new WriterRow(
        writer, WriterRow.Life.ACTIVE, epoch, 1, 0, 0, null, List.of(), idleMillis);
  }

  static List<WriterTable> impossibleTables() {
    WriterEpoch none = new WriterEpoch(0);
    WriterRow plain = row(NAMED, none, 0);
    return List.of(
        new WriterTable(LAST, List.of()),
        new WriterTable(none, List.of(row(NAMED, new WriterEpoch(1), 0))),
        new WriterTable(none, List.of(plain, plain)),
        new WriterTable(none, List.of(row(NAMED, none, Long.MAX_VALUE))));
  }

  @ParameterizedTest
  @MethodSource("impossibleTables")
  void fetchesAnInvalidTableFromAnotherReplica(WriterTable impossible) {
    Predecessor before =
        new Predecessor(
            new ChunkId(4), begin(), List.of(CoreFixture.at(SECOND), CoreFixture.at(THIRD)));
    CoreFixture fixture = new CoreFixture();
    fixture.ask(new OpenChunk(CoreFixture.chunk(before, HERE, SECOND, THIRD)));
    fixture.answers(SECOND, new ChunkReply.Writers(impossible));
    fixture.answers(THIRD, new ChunkReply.Writers(WriterTable.EMPTY));
    fixture.commitAll();
    Call open = fixture.ask(new OpenWriter(CHUNK, NAMED, 7, new WriterEpoch(0)));
    fixture.commitAll();
    assertTrue(open.answered(WriterOpened.class).granted());
  }

  @ParameterizedTest
  @MethodSource("impossibleTables")
  void refusesToStoreAnInvalidTable(WriterTable impossible) {
    CoreFixture fixture = new CoreFixture();
    FirstBatch first = new FirstBatch(chunkLedBy(SECOND, HERE, THIRD), impossible);
    assertEquals(Code.INVALID, fixture.ask(prepare(Position.ZERO, first, 0)).refused());
    ChunkReply.Batches copy = new ChunkReply.Batches(Position.ZERO, first, List.of());
    assertEquals(Code.INVALID, fixture.copy(copy).refused());
    assertTrue(fixture.unit().isEmpty());
  }

  private static Position begin() {
    return new FirstBatch(chunkLedBy(SECOND, THIRD), WriterTable.EMPTY).after(Position.ZERO);
  }

  private static ChunkDescription with(long start, long capacity) {
    ChunkDescription plain = chunkLedBy(HERE, SECOND);
    return new ChunkDescription(CHUNK, plain.file(), start, capacity, plain.replicas(), null);
  }

  @Test
  void refusesToLeadAnInvalidChunk() {
    for (ChunkDescription each :
        List.of(with(Long.MAX_VALUE - 2, 100), with(0, 0), with(0, Long.MAX_VALUE))) {
      CoreFixture fixture = new CoreFixture();
      assertEquals(Code.INVALID, fixture.ask(new OpenChunk(each)).refused());
      Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
      fixture.drain();
      append.unanswered();
      assertTrue(fixture.unit().isEmpty());
    }
  }
}
