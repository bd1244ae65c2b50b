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
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.core.CoreFixture.Call;
import io.oncefs.chunk.store.Change;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterEpoch;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkReply.Batches;
import io.oncefs.protocol.ChunkReply.Done;
import io.oncefs.protocol.ChunkReply.Fenced;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkReply.Vote;
import io.oncefs.protocol.ChunkRequest.Fence;
import io.oncefs.protocol.ChunkRequest.FetchWriters;
import io.oncefs.protocol.ChunkRequest.Sealed;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.WriterTable;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a replica handles the masters' drop and copy commands. */
class ReplicaCommandsTest {
  private static final FirstBatch FIRST =
      new FirstBatch(chunkLedBy(SECOND, THIRD), WriterTable.EMPTY);
  private static final Position ONE = FIRST.after(Position.ZERO);
  private static final Batch SECOND_BATCH = batch(ONE, 1, "abc");
  private static final Position TWO = SECOND_BATCH.after(ONE);
  private static final Batch THIRD_BATCH = batch(TWO, 2, "def");
  private static final Position END = THIRD_BATCH.after(TWO);
  private static final FirstBatch LED_ELSEWHERE =
      new FirstBatch(chunkLedBy(SECOND, HERE, THIRD), WriterTable.EMPTY);

  private final CoreFixture fixture = new CoreFixture();

  private static Batch batch(Position before, long sequence, String text) {
    Slice bytes = Slice.of(text.getBytes(StandardCharsets.UTF_8));
    return new Batch(
        List.of(
            new IdempotencyRecord(
                RecordKind.APPEND,
                random(1),
                new WriterEpoch(0),
                0,
                sequence,
                0,
                FIRST.chunk().start() + before.length(),
                bytes.length(),
                bytes.crc32c())),
        bytes);
  }

  private void open() {
    fixture.ask(prepare(Position.ZERO, LED_ELSEWHERE, 0));
    fixture.durable();
  }

  private void copying() {
    fixture.copy(new Batches(Position.ZERO, FIRST, List.of(SECOND_BATCH)));
    fixture.durable();
  }

  @Test
  void aDropLeavesAFenceWhileAPrepareMayArrive() {
    open();
    Call dropped = fixture.drop();
    dropped.unanswered();
    assertEquals(List.of(new Change.Drop(CHUNK), new Change.Fence(CHUNK, 0)), fixture.unit());
    fixture.durable();
    dropped.answered(Done.class);
    assertEquals(Code.FENCED, fixture.ask(prepare(Position.ZERO, LED_ELSEWHERE, 0)).refused());
    assertEquals(Position.ZERO, fixture.ask(new Fence(CHUNK)).answered(Fenced.class).prepared());
  }

  @Test
  void aDropBelowTheFloorLeavesNoFence() {
    open();
    fixture.context.floor = CHUNK.value() + 1;
    fixture.drop();
    assertEquals(List.of(new Change.Drop(CHUNK)), fixture.unit());
    fixture.durable();
    assertEquals(ReplicaState.ABSENT, fixture.core.view().state());
    assertTrue(fixture.core.isEvictable());
    assertEquals(Code.FENCED, fixture.ask(prepare(Position.ZERO, LED_ELSEWHERE, 0)).refused());
  }

  @Test
  void requestsAfterAPendingDropSeeTheDrop() {
    open();
    fixture.ask(prepare(ONE, SECOND_BATCH, 0));
    fixture.drop();
    Call fence = fixture.ask(new Fence(CHUNK));
    Call sealed = fixture.ask(new Sealed(CHUNK, TWO));
    fixture.durable();
    assertEquals(Position.ZERO, fence.answered(Fenced.class).prepared());
    assertEquals(Code.DIVERGED, sealed.refused());
  }

  @Test
  void replaysADropAfterAFullDisk() {
    open();
    fixture.ask(prepare(ONE, SECOND_BATCH, 0));
    Call dropped = fixture.drop();
    fixture.full();
    dropped.unanswered();
    fixture.durable();
    dropped.answered(Done.class);
    assertEquals(Position.ZERO, fixture.core.view().prepared());
  }

  @Test
  void aDroppedPrimaryRedirectsItsAppenders() {
    CoreFixture leading = CoreFixture.leading();
    Call appended = leading.ask(append(random(1), 0, record(1, "abc")));
    leading.drain();
    leading.drop();
    leading.durable();
    assertEquals(Code.NOT_TAIL, appended.refused());
    assertFalse(leading.core.isLeading());
  }

  @Test
  void aCopyGrowsFrameByFrameAndIsServedOnlyOnceItIsSealedAtItsEnd() {
    Call first = fixture.copy(new Batches(Position.ZERO, FIRST, List.of(SECOND_BATCH)));
    first.unanswered();
    fixture.durable();
    assertEquals(new Vote(TWO), first.reply);
    assertTrue(fixture.core.view().isCopying());
    assertEquals(0, fixture.core.view().servable(Long.MAX_VALUE));
    assertEquals(Code.DIVERGED, fixture.copied(END).refused(), "not all of it is here");
    fixture.copy(new Batches(TWO, null, List.of(THIRD_BATCH)));
    fixture.durable();
    assertEquals(Code.DIVERGED, fixture.copied(TWO).refused(), "it was not decided to end there");
    Call sealed = fixture.copied(END);
    assertEquals(List.of(new Change.Seal(CHUNK, END)), fixture.unit());
    fixture.durable();
    sealed.answered(Done.class);
    assertEquals(6, fixture.core.view().servable(0));
    assertTrue(fixture.core.isEvictable());
  }

  @Test
  void anIncompleteCopyRefusesAllRequests() {
    copying();
    assertEquals(Code.NOT_HERE, fixture.ask(new Fence(CHUNK)).refused());
    assertEquals(Code.NOT_HERE, fixture.ask(new Sealed(CHUNK, TWO)).refused());
    assertEquals(Code.NOT_HERE, fixture.ask(new FetchWriters(CHUNK, TWO)).refused());
    assertEquals(Code.NOT_HERE, fixture.ask(prepare(TWO, THIRD_BATCH, 0)).refused());
    assertFalse(fixture.core.view().diverged());
  }

  @Test
  void aFrameThatDoesNotFitIsRefused() {
    assertEquals(
        Code.INVALID, fixture.copy(new Batches(ONE, null, List.of(SECOND_BATCH))).refused());
    copying();
    assertEquals(
        Code.INVALID, fixture.copy(new Batches(Position.ZERO, FIRST, List.of())).refused());
    assertEquals(
        Code.DIVERGED, fixture.copy(new Batches(ONE, null, List.of(SECOND_BATCH))).refused());
    Batch damaged =
        new Batch(THIRD_BATCH.records(), Slice.of("dEf".getBytes(StandardCharsets.UTF_8)));
    assertEquals(Code.INVALID, fixture.copy(new Batches(TWO, null, List.of(damaged))).refused());
    assertEquals(List.of(), fixture.unit());
  }

  @Test
  void anOpenReplicaIsNotCopiedOver() {
    open();
    assertEquals(
        Code.INVALID, fixture.copy(new Batches(Position.ZERO, FIRST, List.of())).refused());
  }

  @Test
  void aCopyMayStartAfterADrop() {
    open();
    fixture.drop();
    fixture.durable();
    Call again = fixture.copy(new Batches(Position.ZERO, FIRST, List.of(SECOND_BATCH)));
    fixture.durable();
    assertEquals(new Vote(TWO), again.reply);
  }

  @Test
  void aFullDiskLeavesTheCopyUnchanged() {
    copying();
    Call more = fixture.copy(new Batches(TWO, null, List.of(THIRD_BATCH)));
    fixture.full();
    assertEquals(Code.DISK_FULL, more.refused());
    assertEquals(List.of(), fixture.unit());
    assertEquals(TWO, fixture.core.view().prepared());
  }

  @Test
  void aFullDiskAtTheFirstFrameKeepsTheFence() {
    open();
    fixture.drop();
    fixture.durable();
    fixture.copy(new Batches(Position.ZERO, FIRST, List.of(SECOND_BATCH)));
    fixture.full();
    assertEquals(ReplicaState.FENCED, fixture.core.view().state());
    assertEquals(Code.FENCED, fixture.ask(prepare(Position.ZERO, LED_ELSEWHERE, 0)).refused());
  }
}
