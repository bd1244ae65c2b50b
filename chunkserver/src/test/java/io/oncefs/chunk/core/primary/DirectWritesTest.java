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
import io.oncefs.chunk.core.context.DirectWriteSettings;
import io.oncefs.chunk.core.effect.ChunkTimer;
import io.oncefs.common.Position;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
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

/** The next LSN, left to a writer that appends alone, from the side of the primary. */
class DirectWritesTest {
  private static final WriterId LONE = random(1);
  private static final int APPENDS = DirectWriteSettings.DEFAULT.afterAppends() + 1;

  private final CoreFixture bench = CoreFixture.leading();
  private Position at = Position.ZERO;
  private long last;

  private Append next(boolean takesTurns) {
    last++;
    return new Append(
        CHUNK, LONE, new WriterEpoch(0), last - 1, List.of(record(last, "a")), 0, takesTurns, null);
  }

  private Appended appendsAlone(boolean takesTurns) {
    Call append = bench.ask(next(takesTurns));
    bench.drain().durable();
    bench.votes(SECOND).votes(THIRD);
    return append.answered(Appended.class);
  }

  /** Appends until it has the turn. */
  private void getsTheTurn() {
    for (int i = 1; i < APPENDS; i++) {
      assertNull(appendsAlone(true).turn(), "not after " + i);
    }
    Position turn = appendsAlone(true).turn();
    assertNotNull(turn);
    at = turn;
  }

  /** The next append, as it was sent to the other replicas. */
  private Append own() {
    Append append = next(true);
    AppendRecord record = append.records().get(0);
    IdempotencyRecord stored =
        IdempotencyRecord.ofAppend(
            LONE, new WriterEpoch(0), last - 1, record, 0, 1_000 + at.length());
    at = new Batch(List.of(stored), record.bytes()).after(at);
    return append.preparedTo(at);
  }

  private SealReason sealAsked() {
    return assertInstanceOf(
            SealChunk.class, bench.masterRequests.get(bench.masterRequests.size() - 1))
        .reason();
  }

  @Test
  void oneThatAppendsAloneAgainAndAgainGetsTheNextLsn() {
    getsTheTurn();
    assertEquals(APPENDS + 1, at.lsn());
    assertEquals(APPENDS, at.length());
  }

  @Test
  void oneThatPausesDoesNot() {
    for (int i = 0; i < 2 * APPENDS; i++) {
      assertNull(appendsAlone(true).turn());
      bench.advance(2);
    }
  }

  @Test
  void norOneThatWouldNotKnowWhatToDoWithIt() {
    for (int i = 0; i < 2 * APPENDS; i++) {
      assertNull(appendsAlone(false).turn());
    }
  }

  @Test
  void norOneOfTwo() {
    for (int i = 0; i < 2 * APPENDS; i++) {
      Call other = bench.ask(CoreFixture.append(random(2), i, record(i + 1, "b")));
      bench.drain().durable();
      bench.votes(SECOND).votes(THIRD);
      other.answered(Appended.class);
      assertNull(appendsAlone(true).turn());
    }
  }

  @Test
  void whatItHasSentToTheOthersIsStoredHereAndNotSentAgain() {
    getsTheTurn();
    Call append = bench.ask(own());
    bench.drain();
    assertEquals(0, bench.preparesTo(SECOND));
    append.unanswered();
    bench.durable();
    assertEquals(new Vote(at, true), append.reply);
  }

  @Test
  void theNextOneSaysThatAllHaveVotedForTheOneBefore() {
    getsTheTurn();
    bench.ask(own());
    bench.drain().durable();
    Call length = bench.ask(new CommittedLength(CHUNK));
    length.unanswered();
    bench.ask(own());
    bench.drain();
    length.unanswered();
    Position end = at;
    bench.durable();
    Call returned = bench.ask(new ReturnTurn(CHUNK, end, true));
    returned.answered(Done.class);
    assertEquals(end.length(), length.answered(CommittedTo.class).length());
  }

  @Test
  void anybodyElseIsHeardWhenTheTurnIsReturned() {
    getsTheTurn();
    Call other = bench.ask(CoreFixture.append(random(2), 0, record(1, "b")));
    Call own = bench.ask(own());
    bench.drain().durable();
    assertFalse(own.answered(Vote.class).turn(), "somebody waits");
    other.unanswered();
    assertEquals(0, bench.preparesTo(SECOND));
    bench.ask(new ReturnTurn(CHUNK, at, true));
    bench.drain();
    assertEquals(at, bench.prepareTo(SECOND).before());
    bench.durable().votes(SECOND).votes(THIRD);
    other.answered(Appended.class);
  }

  @Test
  void aLateCopyOfAReturnDoesNotCount() {
    getsTheTurn();
    Position before = at;
    bench.ask(own());
    bench.drain().durable();
    bench.ask(new ReturnTurn(CHUNK, before, true));
    Call other = bench.ask(CoreFixture.append(random(2), 0, record(1, "b")));
    bench.drain();
    other.unanswered();
    assertEquals(0, bench.preparesTo(SECOND));
    assertEquals(0, bench.masterRequests.size());
  }

  @Test
  void ifSomeReplicaHasNotVotedTheChunkIsSealed() {
    getsTheTurn();
    bench.ask(own());
    bench.drain().durable();
    bench.ask(new ReturnTurn(CHUNK, at, false));
    assertEquals(SealReason.REQUESTED, sealAsked());
    Call length = bench.ask(new CommittedLength(CHUNK));
    length.unanswered();
  }

  @Test
  void aWriterThatSaysNothingMoreIsAsASilentReplica() {
    getsTheTurn();
    bench.drain();
    bench.ask(CoreFixture.append(random(2), 0, record(1, "b")));
    bench.advance(150).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(0, bench.masterRequests.size());
    bench.advance(100).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(SealReason.REQUESTED, sealAsked());
  }

  @Test
  void oneThatMadeNoUseOfItGetsTheNextOneLater() {
    getsTheTurn();
    bench.ask(new ReturnTurn(CHUNK, at, true));
    for (int i = 1; i < 2 * DirectWriteSettings.DEFAULT.afterAppends(); i++) {
      assertNull(appendsAlone(true).turn(), "not after " + i);
    }
    assertNotNull(appendsAlone(true).turn());
  }

  @Test
  void itsTimeCountsFromWhenSomebodyWaits() {
    getsTheTurn();
    bench.advance(500);
    bench.ask(CoreFixture.append(random(2), 0, record(1, "b")));
    bench.advance(150).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(0, bench.masterRequests.size());
    bench.advance(100).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(SealReason.REQUESTED, sealAsked());
  }

  @Test
  void noTurnIsGivenWhileVotesTakeLong() {
    for (int i = 0; i < 2 * APPENDS; i++) {
      Call append = bench.ask(next(true));
      bench.drain().durable().advance(50);
      bench.votes(SECOND).votes(THIRD);
      assertNull(append.answered(Appended.class).turn());
    }
  }

  @Test
  void whoWaitsWhenTheChunkEndsIsSentOn() {
    getsTheTurn();
    Call other = bench.ask(CoreFixture.append(random(2), 0, record(1, "b")));
    Call own = bench.ask(own());
    bench.drain().durable();
    own.answered(Vote.class);
    bench.ask(new Fence(CHUNK));
    bench.drain().durable().drain();
    bench.timer(ChunkTimer.SEAL_TIMEOUT);
    assertEquals(Refused.Code.NOT_TAIL, other.refused());
  }

  @Test
  void whoWaitsWhenTheChunkClosesWantsTheNextOne() {
    getsTheTurn();
    bench.advance(86_400_001).timer(ChunkTimer.TABLE_MEMORY);
    bench.ask(CoreFixture.append(random(2), 0, record(1, "b")));
    bench.masterReplies(new MasterReply.LeaderConfirmed()).durable();
    assertEquals(SealReason.CHUNK_FULL, sealAsked());
    SealChunk seal = (SealChunk) bench.masterRequests.get(bench.masterRequests.size() - 1);
    assertTrue(seal.wantTail());
  }

  @Test
  void itIsGivenMoreTimeIfNobodyWaits() {
    getsTheTurn();
    bench.advance(1_900).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(0, bench.masterRequests.size());
    bench.advance(200).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(SealReason.REQUESTED, sealAsked());
  }

  @Test
  void nothingElseIsEverStoredAtItsLsn() {
    getsTheTurn();
    Append own = own();
    Append other = own.preparedTo(new Position(at.lsn(), at.length() + 1, at.digest()));
    Call asking = bench.ask(other);
    bench.drain();
    assertTrue(bench.unit().isEmpty(), "nothing is stored");
    assertEquals(SealReason.REQUESTED, sealAsked());
    asking.unanswered();
  }

  @Test
  void aCopyThatComesAfterTheTurnIsADuplicate() {
    getsTheTurn();
    Append own = own();
    bench.ask(own);
    bench.drain().durable();
    bench.ask(new ReturnTurn(CHUNK, at, true));
    assertEquals(1, bench.ask(own).answered(Appended.class).outcomes().size());
    assertEquals(0, bench.masterRequests.size());
  }

  @Test
  void aRefusalOfTheDiskEndsTheChunk() {
    getsTheTurn();
    Call own = bench.ask(own());
    bench.drain().full().drain();
    assertEquals(SealReason.REPLICA_BROKEN, sealAsked());
    bench.timer(ChunkTimer.SEAL_TIMEOUT);
    assertEquals(Refused.Code.NOT_TAIL, own.refused());
  }
}
