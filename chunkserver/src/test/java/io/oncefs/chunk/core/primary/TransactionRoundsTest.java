package io.oncefs.chunk.core.primary;

import static io.oncefs.chunk.core.CoreFixture.CHUNK;
import static io.oncefs.chunk.core.CoreFixture.SECOND;
import static io.oncefs.chunk.core.CoreFixture.THIRD;
import static io.oncefs.chunk.core.CoreFixture.append;
import static io.oncefs.chunk.core.CoreFixture.random;
import static io.oncefs.chunk.core.CoreFixture.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.oncefs.chunk.core.CoreFixture;
import io.oncefs.chunk.core.CoreFixture.Call;
import io.oncefs.chunk.core.effect.ChunkTimer;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkReply.Appended;
import io.oncefs.protocol.ChunkReply.CommittedTo;
import io.oncefs.protocol.ChunkReply.Fenced;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkReply.Vote;
import io.oncefs.protocol.ChunkRequest.CommitParts;
import io.oncefs.protocol.ChunkRequest.CommittedLength;
import io.oncefs.protocol.ChunkRequest.Fence;
import io.oncefs.protocol.ChunkRequest.PrepareParts;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.TransactionBatch;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a primary takes part in rounds of small transactions. */
class TransactionRoundsTest {
  private static final Slice PARTS = Slice.of(new byte[10]);

  private final CoreFixture fixture = CoreFixture.leading();

  private Call prepare(long decidedLsn) {
    return fixture.ask(new PrepareParts(CHUNK, decidedLsn, PARTS, PARTS.crc32c(), List.of(), 0));
  }

  private long vote(long decidedLsn) {
    Call call = prepare(decidedLsn);
    fixture.commitAll();
    return call.answered(Vote.class).prepared().lsn();
  }

  @Test
  void votesOnlyWhenEveryReplicaHasTheBatch() {
    Call call = prepare(0);
    fixture.drain().durable().votes(SECOND);
    call.unanswered();
    fixture.votes(THIRD);
    assertEquals(10, call.answered(Vote.class).prepared().length());
  }

  @Test
  void appendsAndLengthsWaitForTheDecision() {
    long lsn = vote(0);
    Call length = fixture.ask(new CommittedLength(CHUNK));
    Call later = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.ask(new CommitParts(CHUNK, lsn - 1));
    fixture.commitAll();
    length.unanswered();
    later.unanswered();

    fixture.ask(new CommitParts(CHUNK, lsn));
    fixture.commitAll();
    assertEquals(10, length.answered(CommittedTo.class).length());
    assertEquals(1_010, later.answered(Appended.class).outcomes().get(0).offset());
  }

  @Test
  void theNextRoundCommitsTheLastOneAndALateCopyIsRefused() {
    long first = vote(0);
    assertEquals(Code.UNEXPECTED_LSN, prepare(0).refused());
    fixture.ask(new CommitParts(CHUNK, vote(first)));
    assertEquals(Code.UNEXPECTED_LSN, prepare(first).refused());
    assertEquals(20, fixture.ask(new CommittedLength(CHUNK)).answered(CommittedTo.class).length());
  }

  @Test
  void asksForASealIfNoDecisionArrives() {
    vote(0);
    fixture.advance(1_000).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(List.of(), fixture.masterRequests);
    fixture.advance(1_500).timer(ChunkTimer.VOTE_CHECK);
    assertInstanceOf(MasterRequest.SealChunk.class, fixture.masterRequests.get(0));
  }

  @Test
  void aFenceReportsTheBatchUntilItIsCommitted() {
    long lsn = vote(0);
    Call fence = fixture.ask(new Fence(CHUNK));
    fixture.durable();
    assertEquals(lsn - 1, fence.answered(Fenced.class).beforeUndecided().lsn());

    fixture.ask(new CommitParts(CHUNK, lsn));
    assertNull(fixture.ask(new Fence(CHUNK)).answered(Fenced.class).beforeUndecided());
  }

  @Test
  void refusesDamagedPartsAndTheReservedWriterId() {
    assertEquals(
        Code.DAMAGED, fixture.ask(new PrepareParts(CHUNK, 0, PARTS, 1, List.of(), 0)).refused());
    assertEquals(
        Code.INVALID, fixture.ask(append(TransactionBatch.WRITER, 0, record(1, "a"))).refused());
  }

  @Test
  void waitsLongerForTheDecisionOfALargeRound() {
    fixture.ask(new PrepareParts(CHUNK, 0, PARTS, PARTS.crc32c(), List.of(), 2_000));
    fixture.commitAll();
    fixture.advance(3_500).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(List.of(), fixture.masterRequests);
    fixture.advance(1_000).timer(ChunkTimer.VOTE_CHECK);
    assertInstanceOf(MasterRequest.SealChunk.class, fixture.masterRequests.get(0));
  }
}
