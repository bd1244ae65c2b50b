package io.oncefs.chunk.core.primary;

import static io.oncefs.chunk.core.CoreFixture.CHUNK;
import static io.oncefs.chunk.core.CoreFixture.HERE;
import static io.oncefs.chunk.core.CoreFixture.SECOND;
import static io.oncefs.chunk.core.CoreFixture.THIRD;
import static io.oncefs.chunk.core.CoreFixture.append;
import static io.oncefs.chunk.core.CoreFixture.chunk;
import static io.oncefs.chunk.core.CoreFixture.chunkLedBy;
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
import io.oncefs.chunk.core.context.Refusals;
import io.oncefs.chunk.core.context.WriterTableLimits;
import io.oncefs.chunk.core.effect.ChunkTimer;
import io.oncefs.chunk.core.effect.Effect;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.chunk.core.effect.MasterQuery;
import io.oncefs.chunk.core.replica.StoredChunk;
import io.oncefs.chunk.core.writers.WriterState;
import io.oncefs.chunk.engine.SharedWriterTableBudget;
import io.oncefs.chunk.store.Change;
import io.oncefs.chunk.store.StoredReplica;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Digest;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.common.config.VoteTimeouts;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkDescription.Predecessor;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Appended;
import io.oncefs.protocol.ChunkReply.CommittedTo;
import io.oncefs.protocol.ChunkReply.Fenced;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest.CommitNotice;
import io.oncefs.protocol.ChunkRequest.CommittedLength;
import io.oncefs.protocol.ChunkRequest.Fence;
import io.oncefs.protocol.ChunkRequest.FetchWriters;
import io.oncefs.protocol.ChunkRequest.OpenChunk;
import io.oncefs.protocol.ChunkRequest.Sealed;
import io.oncefs.protocol.IdempotencyRecord;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.SealDecided;
import io.oncefs.protocol.MasterRequest.CleanSeal;
import io.oncefs.protocol.MasterRequest.ConfirmLeader;
import io.oncefs.protocol.MasterRequest.DescribeChunk;
import io.oncefs.protocol.MasterRequest.SealChunk;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.RecordKind;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.WriterTable;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a primary starts a chunk, commits batches and ends the chunk. */
class PrimaryTest {
  private static final Position PREVIOUS_END = new Position(3, 10, Digest.NONE);
  private static final long DAY_MILLIS = 86_400_000;

  private CoreFixture fixture = CoreFixture.leading();

  private SealChunk lastSealRequest() {
    return assertInstanceOf(
        SealChunk.class, fixture.masterRequests.get(fixture.masterRequests.size() - 1));
  }

  private static ChunkDescription chunkAfter(ReplicaLocation... valid) {
    return chunk(
        new Predecessor(new ChunkId(4), PREVIOUS_END, List.of(valid)), HERE, SECOND, THIRD);
  }

  private static CoreFixture leadingALargeChunk() {
    ChunkDescription small = chunkLedBy(HERE, SECOND, THIRD);
    CoreFixture fixture = new CoreFixture();
    fixture.ask(
        new OpenChunk(
            new ChunkDescription(
                small.chunk(),
                small.file(),
                small.start(),
                64 << 20,
                small.replicas(),
                small.predecessor())));
    return fixture.commitAll();
  }

  // Two-phase commit.

  @Test
  void sendsPreparesBeforeTheLocalWriteIsDurable() {
    fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain();
    assertEquals(1, fixture.preparesTo(SECOND));
    assertEquals(1, fixture.preparesTo(THIRD));
    assertInstanceOf(Change.Append.class, fixture.unit().get(0));
  }

  @Test
  void aRecordIsCommittedOnlyWhenEveryReplicaHasVoted() {
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain();
    fixture.votes(SECOND).votes(THIRD);
    append.unanswered();
    fixture.durable();
    assertEquals(1, append.answered(Appended.class).outcomes().size());
  }

  @Test
  void twoOfThreeVotesAreNotEnough() {
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain().durable();
    fixture.votes(THIRD);
    append.unanswered();
    assertEquals(0, ((CommittedTo) fixture.ask(new CommittedLength(CHUNK)).reply).length());
    fixture.votes(SECOND);
    append.answered(Appended.class);
    assertEquals(3, ((CommittedTo) fixture.ask(new CommittedLength(CHUNK)).reply).length());
  }

  @Test
  void aSingleReplicaVotesForItself() {
    fixture = new CoreFixture();
    fixture.ask(new OpenChunk(chunkLedBy(HERE)));
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain().durable().drain();
    append.unanswered();
    fixture.durable();
    append.answered(Appended.class);
  }

  @Test
  void mergesAppendsThatWaitForAFullPipeline() {
    int depth = CoreSettings.DEFAULT.pipelineDepth();
    int sent = 0;
    for (int i = 0; i < depth; i++) {
      // Appends as much as is already in flight, because a smaller batch would wait.
      for (int more = Math.max(1, sent); more > 0; more--) {
        fixture.ask(append(random(sent++), 0, record(1, "a")));
      }
      fixture.drain().durable();
    }
    List<Call> waiting = new ArrayList<>();
    for (int i = 0; i < sent; i++) {
      waiting.add(fixture.ask(append(random(100 + i), 0, record(1, "b"))));
    }
    fixture.drain();
    assertEquals(depth, fixture.preparesTo(SECOND));
    fixture.votes(SECOND).votes(THIRD);
    assertEquals(depth, fixture.preparesTo(SECOND));
    fixture.durable();
    while (fixture.preparesTo(SECOND) > 0) {
      fixture.votes(SECOND).votes(THIRD);
    }
    waiting.forEach(each -> each.answered(Appended.class));
    assertEquals(1 + depth + 1, fixture.stored.size());
  }

  @Test
  void aBatchWaitsUntilItIsAsLargeAsAllInFlight() {
    for (int i = 0; i < 2; i++) {
      fixture.ask(append(random(i), 0, record(1, "a")));
      fixture.drain().durable();
    }
    assertEquals(2, fixture.preparesTo(SECOND));
    fixture.ask(append(random(2), 0, record(1, "b")));
    fixture.drain();
    assertEquals(2, fixture.preparesTo(SECOND));
    fixture.ask(append(random(3), 0, record(1, "c")));
    fixture.drain();
    assertEquals(3, fixture.preparesTo(SECOND));
  }

  /** Waiting would not make large records cheaper, and merging them would copy their bytes. */
  @Test
  void sendsEachLargeRecordImmediatelyInItsOwnBatch() {
    fixture = leadingALargeChunk();
    String large = "x".repeat(1 << 20);
    for (int i = 0; i < 20; i++) {
      fixture.ask(append(random(i), 0, record(1, large)));
    }
    fixture.ask(append(random(20), 0, record(1, "a")));
    fixture.ask(append(random(21), 0, record(1, "b")));
    fixture.drain();
    assertEquals(16, fixture.preparesTo(SECOND), "16 MiB are in flight");
    while (fixture.preparesTo(SECOND) > 0) {
      fixture.durable().votes(SECOND).votes(THIRD).drain();
    }
    assertEquals(1 + 20 + 1, fixture.stored.size());
  }

  @Test
  void everyPrepareCarriesTheCommittedLsn() {
    fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain();
    assertEquals(1, fixture.prepareTo(SECOND).committed());
    fixture.durable().votes(SECOND).votes(THIRD);
    fixture.ask(append(random(1), 1, record(2, "de")));
    fixture.drain();
    assertEquals(2, fixture.prepareTo(SECOND).committed());
  }

  @Test
  void sendsACommitNoticeIfNoPrepareFollows() {
    fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.commitAll();
    assertTrue(fixture.timers.contains(ChunkTimer.COMMIT_NOTICE));
    fixture.sent.clear();
    fixture.timer(ChunkTimer.COMMIT_NOTICE);
    assertEquals(
        List.of(new CommitNotice(CHUNK, 2), new CommitNotice(CHUNK, 2)),
        fixture.sent.stream().map(Effect.Send::request).toList());
    fixture.sent.clear();
    fixture.timer(ChunkTimer.COMMIT_NOTICE);
    assertTrue(fixture.sent.isEmpty());
  }

  @Test
  void sealsAfterAVoteForAnUnknownPosition() {
    fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain().durable();
    Position other = fixture.prepareTo(SECOND).after();
    fixture.answers(
        SECOND,
        new ChunkReply.Vote(new Position(other.lsn(), other.length(), other.digest().with(1))));
    assertEquals(SealReason.REPLICA_BROKEN, lastSealRequest().reason());
  }

  // Starting a chunk.

  @Test
  void nothingFollowsBatchZeroBeforeItIsCommitted() {
    fixture = new CoreFixture();
    fixture.ask(new OpenChunk(chunkLedBy(HERE, SECOND, THIRD))).answered(ChunkReply.Done.class);
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain();
    assertEquals(1, fixture.preparesTo(SECOND));
    fixture.durable().votes(SECOND);
    assertEquals(0, fixture.preparesTo(SECOND));
    fixture.votes(THIRD);
    assertEquals(1, fixture.preparesTo(SECOND));
    append.unanswered();
  }

  @Test
  void aFirstAppendMakesThePrimaryAskTheMaster() {
    fixture = new CoreFixture();
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    append.unanswered();
    assertEquals(List.of(new DescribeChunk(CHUNK)), fixture.masterRequests);
    fixture.masterReplies(
        new MasterReply.Chunk(new ChunkInfo(chunkLedBy(HERE, SECOND, THIRD), null)));
    fixture.commitAll().commitAll();
    append.answered(Appended.class);
  }

  @Test
  void refusesAnAppendToAChunkWithAnotherPrimary() {
    fixture = new CoreFixture();
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.masterReplies(
        new MasterReply.Chunk(new ChunkInfo(chunkLedBy(SECOND, HERE, THIRD), null)));
    assertEquals(Code.NOT_HERE, append.refused());
    assertTrue(fixture.core.isEvictable());
  }

  @Test
  void refusesAnAppendToASealedChunk() {
    fixture = new CoreFixture();
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.masterReplies(
        new MasterReply.Chunk(new ChunkInfo(chunkLedBy(HERE, SECOND, THIRD), PREVIOUS_END)));
    assertEquals(Code.NOT_TAIL, append.refused());
  }

  @Test
  void refusesAnAppendWhenTheChunkLookupTimesOut() {
    fixture = new CoreFixture();
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.timer(ChunkTimer.LOOKUP);
    assertEquals(Code.UNAVAILABLE, append.refused());
  }

  /** A refused client retries every few seconds for as long as no master leads. */
  @Test
  void retriedAppendsShareOneChunkLookup() {
    fixture = new CoreFixture();
    for (int i = 0; i < 3; i++) {
      Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
      append.unanswered();
      fixture.timer(ChunkTimer.LOOKUP);
      assertEquals(Code.UNAVAILABLE, append.refused());
    }
    assertEquals(1, fixture.masterRequests.size());
  }

  @Test
  void sealsAChunkAssignedToAnEarlierGeneration() {
    fixture = new CoreFixture();
    fixture.context.generation = new Generation(2);
    Call open = fixture.ask(new OpenChunk(chunkLedBy(HERE, SECOND, THIRD)));
    assertEquals(Code.NOT_TAIL, open.refused());
    assertEquals(SealReason.PRIMARY_RESTARTED, lastSealRequest().reason());
  }

  @Test
  void anAppendToAChunkOfAnEarlierGenerationWaitsForTheSeal() {
    fixture = new CoreFixture();
    fixture.context.generation = new Generation(2);
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.masterReplies(
        new MasterReply.Chunk(new ChunkInfo(chunkLedBy(HERE, SECOND, THIRD), null)));
    append.unanswered();
    assertEquals(SealReason.PRIMARY_RESTARTED, lastSealRequest().reason());
    fixture.masterReplies(new SealDecided(CHUNK, Position.ZERO, null));
    assertEquals(Code.NOT_TAIL, append.refused());
  }

  /** The master that fenced the chunk also seals it. */
  @Test
  void refusesAnAppendToAChunkFencedDuringTheLookup() {
    fixture = new CoreFixture();
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.ask(new Fence(CHUNK));
    fixture.masterReplies(
        new MasterReply.Chunk(new ChunkInfo(chunkLedBy(HERE, SECOND, THIRD), null)));
    assertEquals(Code.NOT_TAIL, append.refused());
  }

  @Test
  void admitsNothingBeforeRegistration() {
    fixture = new CoreFixture();
    fixture.context.registered = false;
    assertEquals(Code.NOT_REGISTERED, fixture.ask(append(random(1), 0, record(1, "a"))).refused());
    assertEquals(
        Code.NOT_REGISTERED, fixture.ask(new OpenChunk(chunkLedBy(HERE, SECOND, THIRD))).refused());
  }

  @Test
  void fetchesTheWriterTableFromEachValidReplicaInOrder() {
    fixture = new CoreFixture();
    fixture.ask(new OpenChunk(chunkAfter(CoreFixture.at(SECOND), CoreFixture.at(THIRD))));
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    assertEquals(new FetchWriters(new ChunkId(4), PREVIOUS_END), fixture.sent.get(0).request());
    fixture.failCallTo(SECOND);
    fixture.answers(THIRD, new ChunkReply.Writers(WriterTable.EMPTY));
    fixture.commitAll().commitAll();
    append.answered(Appended.class);
  }

  @Test
  void fetchesTheWriterTableFromTheLocalReplicaFirst() {
    fixture = new CoreFixture();
    fixture.ask(new OpenChunk(chunkAfter(CoreFixture.at(SECOND), CoreFixture.at(HERE))));
    assertEquals(HERE, fixture.sent.get(0).to().store());
  }

  @Test
  void refreshesTheLocationsIfNoReplicaHasTheTable() {
    fixture = new CoreFixture();
    fixture.ask(new OpenChunk(chunkAfter(CoreFixture.at(SECOND))));
    fixture.answers(SECOND, new Refused(Code.NOT_HERE, 0, ""));
    assertTrue(fixture.timers.contains(ChunkTimer.FETCH_TABLE));
    fixture.timer(ChunkTimer.FETCH_TABLE);
    assertEquals(List.of(new DescribeChunk(CHUNK)), fixture.masterRequests);
    fixture.masterReplies(
        new MasterReply.Chunk(new ChunkInfo(chunkAfter(CoreFixture.at(THIRD)), null)));
    fixture.answers(THIRD, new ChunkReply.Writers(WriterTable.EMPTY));
    assertEquals(1, fixture.preparesTo(SECOND));
  }

  @Test
  void aTailThatDoesNotStartInTimeIsSealed() {
    fixture = new CoreFixture();
    fixture.ask(new OpenChunk(chunkAfter(CoreFixture.at(SECOND))));
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.advance(2_000).timer(ChunkTimer.START);
    assertEquals(SealReason.TAIL_NOT_STARTED, lastSealRequest().reason());
    append.unanswered();
    fixture.masterReplies(new SealDecided(CHUNK, Position.ZERO, null));
    assertEquals(Code.NOT_TAIL, append.refused());
  }

  private static final Refused STILL_LOADING = new Refused(Code.IN_HAND, 0, "in hand");

  @Test
  void retriesTheSameReplicaWhileItLoadsTheTable() {
    fixture = new CoreFixture();
    fixture.ask(new OpenChunk(chunkAfter(CoreFixture.at(SECOND), CoreFixture.at(THIRD))));
    fixture.advance(1_000).answers(SECOND, STILL_LOADING);
    fixture.advance(100).timer(ChunkTimer.FETCH_TABLE);
    assertEquals(SECOND, fixture.sent.get(0).to().store());
    assertTrue(fixture.sent.get(0).timeoutNanos() > 5_000 * CoreFixture.MILLISECOND);
    fixture.advance(900).timer(ChunkTimer.START);
    assertEquals(List.of(), fixture.masterRequests, "loading extends the deadline");
    fixture.advance(3_000).answers(SECOND, new ChunkReply.Writers(WriterTable.EMPTY));
    fixture.commitAll();
    fixture.advance(20_000).timer(ChunkTimer.START);
    assertEquals(List.of(), fixture.masterRequests, "the chunk has started");
  }

  @Test
  void sealsIfTheTableLoadsForTooLong() {
    fixture = new CoreFixture();
    fixture.ask(new OpenChunk(chunkAfter(CoreFixture.at(SECOND))));
    for (int i = 0; i < 60; i++) {
      fixture.advance(900).answers(SECOND, STILL_LOADING);
      fixture.advance(100).timer(ChunkTimer.FETCH_TABLE);
    }
    fixture.timer(ChunkTimer.START);
    assertEquals(SealReason.TAIL_NOT_STARTED, lastSealRequest().reason());
  }

  private static WriterTable tableOf(int writers) {
    WriterState state = WriterState.of(WriterTable.EMPTY);
    for (int i = 1; i <= writers; i++) {
      state.apply(
          new ChunkId(4),
          1,
          new IdempotencyRecord(
              RecordKind.APPEND,
              WriterId.random(new Id128(8, i)),
              new WriterEpoch(0),
              0,
              1,
              0,
              0,
              1,
              0),
          0);
    }
    return state.table();
  }

  @Test
  void aLargeTableExtendsTheStartDeadlineAndWaitingAppendsGetOverloaded() {
    fixture = new CoreFixture();
    fixture.ask(new OpenChunk(chunkAfter(CoreFixture.at(SECOND))));
    Call early = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.advance(1_000).answers(SECOND, new ChunkReply.Writers(tableOf(80_000)));
    fixture.timer(ChunkTimer.DEFERRED_TIMEOUT);
    early.unanswered();
    fixture.timer(ChunkTimer.DEFERRED_TIMEOUT);
    assertEquals(Code.OVERLOADED, early.refused(), "the client should retry on this server");
    Call late = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.advance(1_000).timer(ChunkTimer.START);
    assertEquals(List.of(), fixture.masterRequests, "a 10 MB table extends the deadline");
    fixture.commitAll().commitAll();
    late.answered(Appended.class);
    assertEquals(List.of(), fixture.masterRequests);
  }

  @Test
  void sealsIfALargeTableIsNotStoredInTime() {
    fixture = new CoreFixture();
    fixture.ask(new OpenChunk(chunkAfter(CoreFixture.at(SECOND))));
    fixture.advance(1_000).answers(SECOND, new ChunkReply.Writers(tableOf(80_000)));
    fixture.advance(6_000).timer(ChunkTimer.START);
    assertEquals(SealReason.TAIL_NOT_STARTED, lastSealRequest().reason());
  }

  // Memory for writer tables.

  @Test
  void sealsIfTheTableExceedsTheMemoryBudget() {
    fixture = new CoreFixture();
    fixture.context.tables =
        new SharedWriterTableBudget(WriterTableLimits.DEFAULT.withBytesMax(1 << 20));
    fixture.ask(new OpenChunk(chunkAfter(CoreFixture.at(SECOND))));
    fixture.answers(SECOND, new ChunkReply.Writers(tableOf(10_000)));
    assertEquals(SealReason.TAIL_NOT_STARTED, lastSealRequest().reason());
    assertEquals(0, fixture.context.tables.usedBytes());
  }

  @Test
  void memoryPressureSealsAnIdleChunkAndFreesItsTable() {
    fixture = new CoreFixture();
    fixture.context.tables =
        new SharedWriterTableBudget(WriterTableLimits.DEFAULT.withBytesMax(5 << 20));
    fixture.ask(new OpenChunk(chunkAfter(CoreFixture.at(SECOND))));
    fixture.answers(SECOND, new ChunkReply.Writers(tableOf(10_000)));
    fixture.commitAll().commitAll();
    long used = fixture.context.tables.usedBytes();
    assertTrue(used > 10_000 * 300, "bytes counted: " + used);
    fixture.advance(11_000).timer(ChunkTimer.TABLE_MEMORY);
    assertEquals(List.of(), fixture.masterRequests, "there is no memory pressure yet");
    fixture.context.tables.add(1 << 20);
    fixture.timer(ChunkTimer.TABLE_MEMORY);
    fixture.durable();
    SealChunk seal = lastSealRequest();
    assertNotNull(seal.clean(), "the seal is clean");
    assertTrue(!seal.wantTail(), "an idle chunk needs no successor");
    fixture.ask(new Sealed(CHUNK, seal.clean().at()));
    fixture.drain().durable();
    fixture.timer(ChunkTimer.RETIRE);
    assertEquals(1 << 20, fixture.context.tables.usedBytes());
  }

  @Test
  void anExceededBudgetAlsoSealsIdleChunksWithSmallTables() {
    fixture = new CoreFixture();
    fixture.context.tables =
        new SharedWriterTableBudget(WriterTableLimits.DEFAULT.withBytesMax(5 << 20));
    fixture.ask(new OpenChunk(chunkAfter(CoreFixture.at(SECOND))));
    fixture.answers(SECOND, new ChunkReply.Writers(tableOf(100)));
    fixture.commitAll().commitAll();
    assertTrue(fixture.timers.contains(ChunkTimer.TABLE_MEMORY), "a memory check is scheduled");
    fixture.context.tables.add(4 << 20);
    fixture.advance(11_000).timer(ChunkTimer.TABLE_MEMORY);
    assertEquals(List.of(), fixture.masterRequests, "large tables are evicted first");
    fixture.context.tables.add(4 << 20);
    Call used = fixture.ask(append(random(1_000), 0, record(1, "abc")));
    fixture.commitAll();
    used.answered(Appended.class);
    fixture.advance(9_000).timer(ChunkTimer.TABLE_MEMORY);
    assertEquals(List.of(), fixture.masterRequests, "the chunk is in use");
    fixture.advance(2_000).timer(ChunkTimer.TABLE_MEMORY);
    fixture.durable();
    assertNotNull(lastSealRequest().clean());
    assertTrue(!lastSealRequest().wantTail(), "an idle chunk needs no successor");
  }

  @Test
  void anActiveChunkStaysOpenUntilTheBudgetIsExceeded() {
    fixture = new CoreFixture();
    fixture.context.tables =
        new SharedWriterTableBudget(WriterTableLimits.DEFAULT.withBytesMax(5 << 20));
    fixture.ask(new OpenChunk(chunkAfter(CoreFixture.at(SECOND))));
    fixture.answers(SECOND, new ChunkReply.Writers(tableOf(10_000)));
    fixture.commitAll().commitAll();
    fixture.context.tables.add(1 << 20);
    fixture.advance(9_000).timer(ChunkTimer.TABLE_MEMORY);
    assertEquals(List.of(), fixture.masterRequests);
    fixture.context.tables.add(1 << 20);
    fixture.timer(ChunkTimer.TABLE_MEMORY);
    fixture.durable();
    assertNotNull(lastSealRequest().clean());
  }

  /** Even with small tables, idle files must not exhaust a server's memory. */
  @Test
  void sealsIdleChunksWhenTooManyAreOpen() {
    fixture = new CoreFixture();
    fixture.context.tables =
        new SharedWriterTableBudget(WriterTableLimits.DEFAULT.withBytesMax(1 << 20));
    fixture.ask(new OpenChunk(chunkLedBy(HERE, SECOND, THIRD)));
    fixture.commitAll();
    long counted = fixture.context.tables.usedBytes();
    assertTrue(counted >= WriterTableLimits.DEFAULT.chunkBytes(), "bytes counted: " + counted);
    fixture.context.tables.add(1 << 20);
    fixture.advance(3_600_000).timer(ChunkTimer.TABLE_MEMORY);
    assertEquals(List.of(), fixture.masterRequests, "the chunk has not been idle for long enough");
    fixture.advance(1).timer(ChunkTimer.TABLE_MEMORY);
    assertEquals(1 << 20, fixture.context.tables.usedBytes(), "the chunk is no longer counted");
    fixture.durable();
    assertTrue(!lastSealRequest().wantTail(), "an idle chunk needs no successor");
  }

  @Test
  void anOldActiveChunkIsSealedWithASuccessorOnceAMasterLeads() {
    fixture = CoreFixture.leading();
    fixture.advance(DAY_MILLIS).timer(ChunkTimer.TABLE_MEMORY);
    assertEquals(List.of(), fixture.masterRequests, "not yet");
    fixture.advance(1).timer(ChunkTimer.TABLE_MEMORY);
    assertInstanceOf(ConfirmLeader.class, fixture.masterRequests.get(0));
    Call used = fixture.ask(append(random(1_000), 0, record(1, "abc")));
    fixture.commitAll();
    used.answered(Appended.class);
    fixture.masterReplies(new MasterReply.LeaderConfirmed()).durable();
    assertTrue(lastSealRequest().wantTail());
  }

  @Test
  void anOldIdleChunkIsSealedWithoutASuccessor() {
    fixture = CoreFixture.leading();
    fixture.advance(DAY_MILLIS + 1).timer(ChunkTimer.TABLE_MEMORY);
    fixture.masterReplies(new MasterReply.LeaderConfirmed()).durable();
    assertTrue(!lastSealRequest().wantTail());
  }

  @Test
  void resendsBatchZeroToAnUnregisteredReplica() {
    fixture = new CoreFixture();
    fixture.ask(new OpenChunk(chunkLedBy(HERE, SECOND, THIRD)));
    fixture.drain().durable();
    fixture.answers(SECOND, Refusals.NOT_REGISTERED);
    assertTrue(fixture.masterRequests.isEmpty());
    fixture.timer(ChunkTimer.RESEND_FIRST_BATCH);
    fixture.votes(SECOND).votes(THIRD);
    fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain();
    assertEquals(1, fixture.preparesTo(SECOND));
  }

  // Ending a chunk.

  @Test
  void sealsImmediatelyAfterAFailedCall() {
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain().durable();
    fixture.failCallTo(SECOND);
    assertEquals(SealReason.REPLICA_BROKEN, lastSealRequest().reason());
    assertTrue(lastSealRequest().wantTail());
    assertNull(lastSealRequest().clean());
    append.unanswered();
  }

  @Test
  void requestsOneSealForSeveralRefusedPrepares() {
    fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain().durable();
    fixture.answers(SECOND, new Refused(Code.DISK_FULL, 0, ""));
    fixture.answers(THIRD, new Refused(Code.FENCED, 0, ""));
    assertEquals(1, fixture.masterRequests.size());
  }

  /** The latency of votes for tiny batches does not predict how long 16 MiB take. */
  @Test
  void manyBytesInFlightExtendTheVoteTimeout() {
    fixture = leadingALargeChunk();
    String large = "x".repeat(1 << 20);
    for (int i = 0; i < 16; i++) {
      fixture.ask(append(random(i), 0, record(1, large)));
    }
    fixture.drain();
    fixture.advance(1_000).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(0, fixture.drain().masterRequests.size());
    fixture.advance(1_100).timer(ChunkTimer.VOTE_CHECK);
    fixture.drain();
    assertEquals(SealReason.REPLICA_SILENT, lastSealRequest().reason());
  }

  @Test
  void sealsWhenAVoteTimesOut() {
    fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain().durable().votes(SECOND);
    fixture.advance(150).timer(ChunkTimer.VOTE_CHECK);
    assertTrue(fixture.masterRequests.isEmpty());
    fixture.advance(100).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(SealReason.REPLICA_SILENT, lastSealRequest().reason());
  }

  @Test
  void waitsForAVoteAsLongAsTheSettingSays() {
    fixture =
        CoreFixture.leading(CoreSettings.DEFAULT.withVotes(new VoteTimeouts(15_000_000_000L)));
    fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain();
    assertFalse(fixture.sent.isEmpty());
    fixture.sent.forEach(each -> assertEquals(30_000_000_000L, each.timeoutNanos()));
    fixture.durable().votes(SECOND);
    fixture.advance(14_900).timer(ChunkTimer.VOTE_CHECK);
    assertTrue(fixture.masterRequests.isEmpty());
    fixture.advance(200).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(SealReason.REPLICA_SILENT, lastSealRequest().reason());
  }

  @Test
  void theVoteTimeoutDoesNotApplyToTheLocalDisk() {
    fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain().votes(SECOND).votes(THIRD);
    fixture.advance(1_000).timer(ChunkTimer.VOTE_CHECK);
    assertTrue(fixture.masterRequests.isEmpty());
  }

  @Test
  void slowVotesExtendTheVoteTimeout() {
    for (int i = 1; i <= 10; i++) {
      fixture.ask(append(random(1), i - 1, record(i, "a")));
      fixture.drain().durable().advance(100).votes(SECOND).votes(THIRD);
    }
    fixture.ask(append(random(1), 10, record(11, "a")));
    fixture.drain().durable().advance(1_000).timer(ChunkTimer.VOTE_CHECK);
    assertTrue(fixture.masterRequests.isEmpty());
    fixture.advance(1_100).timer(ChunkTimer.VOTE_CHECK);
    assertEquals(SealReason.REPLICA_SILENT, lastSealRequest().reason());
  }

  @Test
  void afterAskingForTheSealNothingIsAdmitted() {
    fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain().durable().failCallTo(SECOND);
    Call late = fixture.ask(append(random(2), 0, record(1, "x")));
    fixture.drain();
    late.unanswered();
    assertTrue(fixture.unit().isEmpty());
    fixture.masterReplies(new SealDecided(CHUNK, fixture.core.view().prepared(), null));
    assertEquals(Code.NOT_TAIL, late.refused());
    fixture.durable();
    assertEquals(Code.NOT_TAIL, fixture.ask(append(random(2), 0, record(1, "x"))).refused());
  }

  @Test
  void refusesWaitingAppendsWhenTheSealTimesOut() {
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain().durable().failCallTo(SECOND);
    fixture.timer(ChunkTimer.SEAL_TIMEOUT);
    assertEquals(Code.NOT_TAIL, append.refused());
  }

  @Test
  void votesAlreadyCastStillCommitAfterTheSealWasAsked() {
    Call first = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain().durable().votes(SECOND);
    Call second = fixture.ask(append(random(1), 1, record(2, "de")));
    fixture.drain().durable();
    fixture.answers(SECOND, new Refused(Code.FENCED, 0, ""));
    first.unanswered();
    fixture.votes(THIRD);
    first.answered(Appended.class);
    second.unanswered();
  }

  @Test
  void aFencedPrimaryAdmitsNothingButStillCommits() {
    Call first = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain();
    Call fence = fixture.ask(new Fence(CHUNK));
    Call late = fixture.ask(append(random(1), 1, record(2, "de")));
    fixture.drain().durable();
    assertEquals(2, fence.answered(Fenced.class).prepared().lsn());
    assertEquals(1, fence.answered(Fenced.class).committed());
    late.unanswered();
    fixture.votes(SECOND).votes(THIRD);
    first.answered(Appended.class);
    assertEquals(3, ((CommittedTo) fixture.ask(new CommittedLength(CHUNK)).reply).length());
    fixture.ask(new Sealed(CHUNK, fixture.core.view().prepared()));
    assertEquals(Code.NOT_TAIL, late.refused());
  }

  @Test
  void aFenceDiscardsUnsentAppends() {
    fixture.ask(append(random(1), 0, record(1, "abc")));
    Call fence = fixture.ask(new Fence(CHUNK));
    fixture.drain();
    assertEquals(0, fixture.preparesTo(SECOND));
    fixture.durable();
    assertEquals(1, fence.answered(Fenced.class).prepared().lsn());
  }

  @Test
  void aFullChunkIsSealedCleanlyWhereEverythingIsCommitted() {
    Call fits = fixture.ask(append(random(1), 0, record(1, "a".repeat(60))));
    Call beyond = fixture.ask(append(random(2), 0, record(1, "b".repeat(60))));
    fixture.drain().durable().votes(SECOND);
    assertEquals(List.of(new ConfirmLeader(CHUNK)), fixture.masterRequests);
    confirmLeader();
    Call late = fixture.ask(append(random(3), 0, record(1, "c")));
    assertEquals(1, fixture.masterRequests.size(), "nothing is sealed while votes are due");
    fixture.votes(THIRD);
    fits.answered(Appended.class);
    beyond.answered(Appended.class);
    assertEquals(List.of(new Change.Fence(CHUNK, 2)), fixture.unit());
    fixture.durable();
    assertEquals(SealReason.CHUNK_FULL, lastSealRequest().reason());
    assertTrue(lastSealRequest().wantTail());
    Position at = cleanSeal().at();
    assertEquals(120, at.length());
    late.unanswered();
    fixture.masterReplies(new SealDecided(CHUNK, at, null));
    assertEquals(Code.NOT_TAIL, late.refused());
    fixture.durable();
    assertTrue(fixture.core.view().isSealed());
  }

  @Test
  void aFullChunkKeepsGrowingWhileNoMasterLeads() {
    fixture.advance(500);
    for (int i = 1; i <= 6; i++) {
      Call fits = fixture.ask(append(random(1), i - 1, record(i, "a".repeat(60))));
      fixture.commitAll();
      fits.answered(Appended.class);
    }
    assertEquals(
        List.of(new ConfirmLeader(CHUNK)),
        fixture.masterRequests,
        "the leader is confirmed only once");
    Call tooMuch = fixture.ask(append(random(1), 6, record(7, "a".repeat(60))));
    fixture.drain().durable();
    tooMuch.unanswered();
    assertEquals(SealReason.CHUNK_FULL, lastSealRequest().reason());
    assertEquals(360, cleanSeal().at().length());
    assertEquals(720, cleanSeal().bytesPerSecond());
  }

  @Test
  void aChunkAtExactlyItsCapacityStaysOpen() {
    fixture.ask(append(random(1), 0, record(1, "a".repeat((int) CoreFixture.CAPACITY))));
    fixture.commitAll();
    assertEquals(List.of(), fixture.masterRequests);
  }

  private void confirmLeader() {
    fixture.masterReplies(new MasterReply.LeaderConfirmed());
  }

  private CleanSeal cleanSeal() {
    assertNotNull(lastSealRequest().clean());
    return lastSealRequest().clean();
  }

  @Test
  void aRequestThatFillsTheChunkReturnsTheRecordsThatFit() {
    Call all =
        fixture.ask(
            append(
                random(1),
                0,
                record(1, "a".repeat(90)),
                record(2, "b".repeat(90)),
                record(3, "c".repeat(90)),
                record(4, "d".repeat(90)),
                record(5, "e".repeat(90))));
    fixture.commitAll();
    fixture.durable();
    fixture.masterReplies(new SealDecided(CHUNK, cleanSeal().at(), null));
    Appended reply = all.answered(Appended.class);
    assertEquals(4, reply.outcomes().size());
    assertEquals(Code.NOT_TAIL, reply.rejection().code());
  }

  @Test
  void aFullChunkWithMissingVotesIsNotSealedCleanly() {
    fixture.ask(append(random(1), 0, record(1, "a".repeat(60))));
    fixture.ask(append(random(2), 0, record(1, "b".repeat(60))));
    fixture.drain().durable();
    confirmLeader();
    fixture.votes(SECOND);
    fixture.failCallTo(THIRD);
    assertEquals(SealReason.REPLICA_BROKEN, lastSealRequest().reason());
    assertNull(lastSealRequest().clean());
  }

  @Test
  void opensTheNextTailImmediatelyIfItLeadsIt() {
    fixture.ask(append(random(1), 0, record(1, "a")));
    fixture.drain().durable().failCallTo(SECOND);
    ChunkDescription next =
        new ChunkDescription(
            new ChunkId(6), CoreFixture.FILE, 1_001, 100, List.of(CoreFixture.at(HERE)), null);
    Effects effects = new Effects();
    fixture.core.onMaster(
        MasterQuery.SEAL,
        new SealDecided(CHUNK, fixture.core.view().prepared(), new ChunkInfo(next, null)),
        fixture.now,
        effects);
    assertTrue(effects.take().contains(new Effect.OpenLocally(next)));
  }

  @Test
  void aFullDiskCountsAsABrokenReplica() {
    Call append = fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.drain();
    fixture.full();
    assertEquals(SealReason.REPLICA_BROKEN, lastSealRequest().reason());
    assertEquals(List.of(new Change.Fence(CHUNK, 1)), fixture.unit());
    fixture.durable().votes(SECOND).votes(THIRD);
    append.unanswered();
    fixture.masterReplies(new SealDecided(CHUNK, fixture.core.view().prepared(), null));
    assertEquals(Code.NOT_TAIL, append.refused());
  }

  // Passing the writer table to the next chunk.

  @Test
  void servesTheWriterTableFromMemoryAfterACleanEnd() {
    fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.commitAll();
    Position at = fixture.core.view().prepared();
    Call fetch = fixture.ask(new FetchWriters(CHUNK, at));
    fetch.unanswered();
    fixture.drain().durable();
    WriterTable table = fetch.answered(ChunkReply.Writers.class).table();
    assertEquals(1, table.rows().size());
    assertEquals(1, table.rows().get(0).lastSequence());
    assertEquals(CHUNK, table.rows().get(0).lastChunk());
  }

  @Test
  void doesNotServeATableWithRecordsBeyondTheSeal() {
    fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.commitAll();
    Position at = fixture.core.view().prepared();
    fixture.ask(append(random(2), 0, record(1, "never committed")));
    fixture.drain().durable();
    Call fetch = fixture.ask(new FetchWriters(CHUNK, at));
    fixture.drain().durable();
    // The table is rebuilt from the store instead, which the fixture does not do.
    fetch.unanswered();
  }

  @Test
  void releasesTheTableWhenTheChunkRetires() {
    Position at = fixture.core.view().prepared();
    fixture.ask(new Sealed(CHUNK, at));
    fixture.drain().durable();
    assertTrue(!fixture.core.isEvictable());
    fixture.timer(ChunkTimer.RETIRE);
    assertTrue(fixture.core.isEvictable());
  }

  @Test
  void aRestartedPrimaryRefusesLengthQueriesAndAppends() {
    fixture.ask(append(random(1), 0, record(1, "abc")));
    fixture.commitAll();
    Position at = fixture.core.view().prepared();
    fixture.restartWith(
        new StoredChunk(
            new StoredReplica(
                CHUNK, StoredReplica.Phase.OPEN, chunkLedBy(HERE, SECOND, THIRD), at, at.lsn()),
            at,
            List.of(),
            false));
    assertEquals(Code.NOT_TAIL, fixture.ask(new CommittedLength(CHUNK)).refused());
    assertEquals(Code.NOT_TAIL, fixture.ask(append(random(1), 1, record(2, "a"))).refused());
  }
}
