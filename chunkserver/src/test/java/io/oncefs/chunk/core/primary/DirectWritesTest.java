package io.oncefs.chunk.core.primary;

import static io.oncefs.chunk.core.CoreFixture.CHUNK;
import static io.oncefs.chunk.core.CoreFixture.SECOND;
import static io.oncefs.chunk.core.CoreFixture.THIRD;
import static io.oncefs.chunk.core.CoreFixture.random;
import static io.oncefs.chunk.core.CoreFixture.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.chunk.core.CoreFixture;
import io.oncefs.chunk.core.CoreFixture.Call;
import io.oncefs.chunk.core.context.CoreSettings;
import io.oncefs.chunk.core.context.DirectWriteSettings;
import io.oncefs.chunk.core.effect.ChunkTimer;
import io.oncefs.common.Position;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.common.config.VoteTimeouts;
import io.oncefs.protocol.Batch;
import io.oncefs.protocol.ChunkReply.Appended;
import io.oncefs.protocol.ChunkReply.CommittedTo;
import io.oncefs.protocol.ChunkReply.Done;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Vote;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import io.oncefs.protocol.ChunkRequest.CommittedLength;
import io.oncefs.protocol.ChunkRequest.Fence;
import io.oncefs.protocol.ChunkRequest.ReturnTurn;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.SealChunk;
import io.oncefs.protocol.MasterRequest.SealReason;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the primary's side of direct writes, in which it grants the next LSN to a lone writer. The
 * grant is called a turn.
 */
class DirectWritesTest {
  private static final WriterId LONE_WRITER = random(1);
  private static final int APPENDS = DirectWriteSettings.DEFAULT.afterAppends() + 1;

  private CoreFixture fixture = CoreFixture.leading();
  private Position at = Position.ZERO;
  private long lastSequence;

  private Append next(boolean acceptsTurn) {
    lastSequence++;
    return new Append(
        CHUNK,
        LONE_WRITER,
        new WriterEpoch(0),
        lastSequence - 1,
        List.of(record(lastSequence, "a")),
        0,
        acceptsTurn,
        null);
  }

  private Appended appendAndCommit(boolean acceptsTurn) {
    Call append = fixture.ask(next(acceptsTurn));
    fixture.drain().durable();
    fixture.votes(SECOND).votes(THIRD);
    return append.answered(Appended.class);
  }

  /** Appends until the primary grants the turn. */
  private void acquireTurn() {
    for (int i = 1; i < APPENDS; i++) {
      assertNull(appendAndCommit(true).turn(), "not after " + i);
    }
    Position turn = appendAndCommit(true).turn();
    assertNotNull(turn);
    at = turn;
  }

  /**
   * Returns the next append as a direct write, which the writer has also sent to the other
   * replicas.
   */
  private Append directWrite() {
    Append append = next(true);
    AppendRecord record = append.records().get(0);
    IdempotencyRecord stored =
        IdempotencyRecord.ofAppend(
            LONE_WRITER, new WriterEpoch(0), lastSequence - 1, record, 0, 1_000 + at.length());
    at = new Batch(List.of(stored), record.bytes()).after(at);
    return append.preparedTo(at);
  }

  private SealReason lastSealReason() {
    return assertInstanceOf(
            SealChunk.class, fixture.masterRequests.get(fixture.masterRequests.size() - 1))
        .reason();
  }

  /** The writer would give up on a replica after the default timeout. */
  @Test
  void aLongerVoteTimeoutGrantsNoTurn() {
    fixture = CoreFixture.leading(CoreSettings.DEFAULT.withVotes(new VoteTimeouts(201_000_000)));
    for (int i = 0; i < 2 * APPENDS; i++) {
      assertNull(appendAndCommit(true).turn());
    }
  }

  @Test
  void grantsTheTurnToALoneWriterAfterRepeatedAppends() {
    acquireTurn();
    assertEquals(APPENDS + 1, at.lsn());
    assertEquals(APPENDS, at.length());
  }

  @Test
  void grantsNoTurnToAWriterThatPauses() {
    for (int i = 0; i < 2 * APPENDS; i++) {
      assertNull(appendAndCommit(true).turn());
      fixture.advance(2);
    }
  }

  @Test
  void grantsNoTurnToAWriterThatDoesNotAcceptIt() {
    for (int i = 0; i < 2 * APPENDS; i++) {
      assertNull(appendAndCommit(false).turn());
    }
  }

  @Test
  void grantsNoTurnWhileTwoWritersAlternate() {
    for (int i = 0; i < 2 * APPENDS; i++) {
      Call other = fixture.ask(CoreFixture.append(random(2), i, record(i + 1, "b")));
      fixture.drain().durable();
      fixture.votes(SECOND).votes(THIRD);
      other.answered(Appended.class);
      assertNull(appendAndCommit(true).turn());
    }
  }

  @Test
  void storesADirectWriteWithoutReplicatingIt() {
    acquireTurn();
    Call append = fixture.ask(directWrite());
    fixture.drain();
    assertEquals(0, fixture.preparesTo(SECOND));
    append.unanswered();
    fixture.durable();
    assertEquals(new Vote(at, true), append.reply);
  }

  @Test
  void aLengthQueryWaitsUntilTheTurnIsReturned() {
    acquireTurn();
    fixture.ask(directWrite());
    fixture.drain().durable();
    Call length = fixture.ask(new CommittedLength(CHUNK));
    length.unanswered();
    fixture.ask(directWrite());
    fixture.drain();
    length.unanswered();
    Position end = at;
    fixture.durable();
    Call returned = fixture.ask(new ReturnTurn(CHUNK, end, true));
    returned.answered(Done.class);
    assertEquals(end.length(), length.answered(CommittedTo.class).length());
  }

  @Test
  void defersOtherWritersUntilTheTurnIsReturned() {
    acquireTurn();
    Call other = fixture.ask(CoreFixture.append(random(2), 0, record(1, "b")));
    Call directWrite = fixture.ask(directWrite());
    fixture.drain().durable();
    assertFalse(directWrite.answered(Vote.class).turn(), "another writer is waiting");
    other.unanswered();
    assertEquals(0, fixture.preparesTo(SECOND));
    fixture.ask(new ReturnTurn(CHUNK, at, true));
    fixture.drain();
    assertEquals(at, fixture.prepareTo(SECOND).before());
    fixture.durable().votes(SECOND).votes(THIRD);
    other.answered(Appended.class);
  }

  @Test
  void ignoresAStaleReturnOfTheTurn() {
    acquireTurn();
    Position before = at;
    fixture.ask(directWrite());
    fixture.drain().durable();
    fixture.ask(new ReturnTurn(CHUNK, before, true));
    Call other = fixture.ask(CoreFixture.append(random(2), 0, record(1, "b")));
    fixture.drain();
    other.unanswered();
    assertEquals(0, fixture.preparesTo(SECOND));
    assertEquals(0, fixture.masterRequests.size());
  }

  @Test
  void sealsIfTheTurnIsReturnedWithoutAllVotes() {
    acquireTurn();
    fixture.ask(directWrite());
    fixture.drain().durable();
    fixture.ask(new ReturnTurn(CHUNK, at, false));
    assertEquals(SealReason.REQUESTED, lastSealReason());
    Call length = fixture.ask(new CommittedLength(CHUNK));
    length.unanswered();
  }

  @Test
  void sealsIfTheHolderIsSilentWhileAnotherWriterWaits() {
    acquireTurn();
    fixture.drain();
    fixture.ask(CoreFixture.append(random(2), 0, record(1, "b")));
    fixture.advance(150).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(0, fixture.masterRequests.size());
    fixture.advance(100).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(SealReason.REQUESTED, lastSealReason());
  }

  @Test
  void anUnusedTurnDelaysTheNextGrant() {
    acquireTurn();
    fixture.ask(new ReturnTurn(CHUNK, at, true));
    for (int i = 1; i < 2 * DirectWriteSettings.DEFAULT.afterAppends(); i++) {
      assertNull(appendAndCommit(true).turn(), "not after " + i);
    }
    assertNotNull(appendAndCommit(true).turn());
  }

  @Test
  void theTimeoutStartsWhenAnotherWriterBeginsToWait() {
    acquireTurn();
    fixture.advance(500);
    fixture.ask(CoreFixture.append(random(2), 0, record(1, "b")));
    fixture.advance(150).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(0, fixture.masterRequests.size());
    fixture.advance(100).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(SealReason.REQUESTED, lastSealReason());
  }

  @Test
  void grantsNoTurnWhileVotesAreSlow() {
    for (int i = 0; i < 2 * APPENDS; i++) {
      Call append = fixture.ask(next(true));
      fixture.drain().durable().advance(50);
      fixture.votes(SECOND).votes(THIRD);
      assertNull(append.answered(Appended.class).turn());
    }
  }

  @Test
  void redirectsDeferredAppendsWhenTheChunkEnds() {
    acquireTurn();
    Call other = fixture.ask(CoreFixture.append(random(2), 0, record(1, "b")));
    Call directWrite = fixture.ask(directWrite());
    fixture.drain().durable();
    directWrite.answered(Vote.class);
    fixture.ask(new Fence(CHUNK));
    fixture.drain().durable().drain();
    fixture.timer(ChunkTimer.SEAL_TIMEOUT);
    assertEquals(Refused.Code.NOT_TAIL, other.refused());
  }

  @Test
  void requestsANewTailForDeferredAppends() {
    acquireTurn();
    fixture.advance(86_400_001).timer(ChunkTimer.TABLE_MEMORY);
    fixture.ask(CoreFixture.append(random(2), 0, record(1, "b")));
    fixture.masterReplies(new MasterReply.LeaderConfirmed()).durable();
    assertEquals(SealReason.CHUNK_FULL, lastSealReason());
    SealChunk seal = (SealChunk) fixture.masterRequests.get(fixture.masterRequests.size() - 1);
    assertTrue(seal.wantTail());
  }

  @Test
  void theTimeoutIsLongerIfNoWriterWaits() {
    acquireTurn();
    fixture.advance(1_900).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(0, fixture.masterRequests.size());
    fixture.advance(200).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(SealReason.REQUESTED, lastSealReason());
  }

  @Test
  void sealsIfADirectWriteClaimsAnotherPosition() {
    acquireTurn();
    Append directWrite = directWrite();
    Append other = directWrite.preparedTo(new Position(at.lsn(), at.length() + 1, at.digest()));
    Call call = fixture.ask(other);
    fixture.drain();
    assertTrue(fixture.unit().isEmpty(), "nothing is stored");
    assertEquals(SealReason.REQUESTED, lastSealReason());
    call.unanswered();
  }

  @Test
  void aDirectWriteRetriedAfterTheTurnIsADuplicate() {
    acquireTurn();
    Append directWrite = directWrite();
    fixture.ask(directWrite);
    fixture.drain().durable();
    fixture.ask(new ReturnTurn(CHUNK, at, true));
    assertEquals(1, fixture.ask(directWrite).answered(Appended.class).outcomes().size());
    assertEquals(0, fixture.masterRequests.size());
  }

  @Test
  void sealsIfTheDiskIsFull() {
    acquireTurn();
    Call directWrite = fixture.ask(directWrite());
    fixture.drain().full().drain();
    assertEquals(SealReason.REPLICA_BROKEN, lastSealReason());
    fixture.timer(ChunkTimer.SEAL_TIMEOUT);
    assertEquals(Refused.Code.NOT_TAIL, directWrite.refused());
  }
}
