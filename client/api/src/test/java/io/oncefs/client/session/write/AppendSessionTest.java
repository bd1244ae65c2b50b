package io.oncefs.client.session.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.WriterSettings;
import io.oncefs.client.session.FakeCluster;
import io.oncefs.client.session.FakeNetwork;
import io.oncefs.client.session.World;
import io.oncefs.client.session.common.SessionSettings;
import io.oncefs.common.Digest;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.AppendOutcome;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import io.oncefs.protocol.MasterRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AppendSessionTest {
  private final World world = new World(1);

  @Test
  void theFirstAppendOpensATailAndIsAcknowledged() {
    AppendSession appender = world.random();
    Appended appended = world.await(appender.append(World.bytes("hello\n")));
    assertEquals(new Appended(1, 0, 6, false), appended);
    assertEquals("hello\n", world.content());
    assertEquals(1, appender.lastSequence());
  }

  @Test
  void requestsAffinityOnlyForSmallAppends() {
    world.await(world.random().append(World.bytes("a")));
    assertNotNull(affinityOfTail(world));
    World another = new World(2);
    another.await(another.random().append(World.bytes("a".repeat(1 << 20))));
    assertNull(affinityOfTail(another));
  }

  private static Id128 affinityOfTail(World world) {
    return world.cluster.masterRequests.stream()
        .filter(MasterRequest.OpenTail.class::isInstance)
        .map(MasterRequest.OpenTail.class::cast)
        .findFirst()
        .orElseThrow()
        .beside();
  }

  @Test
  void aSteadyAppenderDoesNotAskTheMaster() {
    AppendSession appender = world.random();
    world.await(appender.append(World.bytes("a")));
    int requests = world.cluster.masterRequests.size();
    for (int i = 0; i < 100; i++) {
      world.await(appender.append(World.bytes("b")));
    }
    assertEquals(requests, world.cluster.masterRequests.size());
  }

  @Test
  void batchesManyOutstandingRecords() {
    AppendSession appender = world.random();
    world.await(appender.append(World.bytes("first")));
    int before = world.cluster.primary.requests;
    List<CompletableFuture<Appended>> all = appendMany(appender, 256);
    all.forEach(world::await);
    assertTrue(world.cluster.primary.requests - before <= 4);
  }

  @Test
  void aLostAcknowledgementIsAnsweredFromTheRecord() {
    AppendSession appender = world.random();
    world.await(appender.append(World.bytes("a")));
    String primary = world.cluster.tail().description.primary().address();
    world.network.droppingReplies.add(primary);
    CompletableFuture<Appended> unacknowledged = appender.append(World.bytes("b"));
    world.runMillis(1);
    world.network.droppingReplies.clear();
    assertEquals(new Appended(2, 1, 1, true), world.await(unacknowledged));
    assertEquals("ab", world.content());
  }

  @Test
  void anAppendThatIsDamagedOnTheWayIsSentAgain() {
    AppendSession appender = world.random();
    world.await(appender.append(World.bytes("a")));
    world.network.appendsToCorrupt = 3;
    assertEquals(new Appended(2, 1, 1, false), world.await(appender.append(World.bytes("b"))));
    List<CompletableFuture<Appended>> many = appendMany(appender, 100);
    world.network.appendsToCorrupt = 2;
    many.forEach(world::await);
    world.await(appender.append(World.bytes("c")));
    assertEquals(0, world.network.appendsToCorrupt);
    assertEquals(103, world.cluster.tail().records.get(appender.writer()).size());
  }

  @Test
  void aPrimaryThatRefusesConnectionsIsReplacedWithoutWaiting() {
    AppendSession appender = world.random();
    world.await(appender.append(World.bytes("a")));
    world.network.down.add(world.cluster.tail().description.primary().address());
    long began = world.scheduler.nowNanos();
    world.await(appender.append(World.bytes("b")));
    assertTrue(world.scheduler.nowNanos() - began < 100_000_000);
    assertEquals("ab", world.content());
    assertEquals(2, world.cluster.chunks.size());
  }

  @Test
  void aSilentPrimaryIsReplacedAfterTwoSeconds() {
    AppendSession appender = world.random();
    world.await(appender.append(World.bytes("a")));
    world.network.silent.add(world.cluster.tail().description.primary().address());
    long began = world.scheduler.nowNanos();
    world.await(appender.append(World.bytes("b")));
    long elapsed = world.scheduler.nowNanos() - began;
    assertTrue(elapsed >= 2_000_000_000L && elapsed < 2_200_000_000L, "took " + elapsed);
    assertEquals("ab", world.content());
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void slowChunkserversGetToAnswerAndAreNotReplacedForEveryAppend(int seconds) {
    world.network.replyNanos = seconds * 1_000_000_000L;
    AppendSession appender = world.named("w");
    world.await(appender.append(World.bytes("a")));
    int chunks = world.cluster.chunks.size();
    for (String each : List.of("b", "c", "d")) {
      world.await(appender.append(World.bytes(each)));
    }
    assertEquals("abcd", world.content());
    assertEquals(chunks, world.cluster.chunks.size());

    world.network.replyNanos = 0;
    world.runMillis(20_000);
    world.await(appender.append(World.bytes("e")));
    world.network.silent.add(world.cluster.tail().description.primary().address());
    long began = world.scheduler.nowNanos();
    world.await(appender.append(World.bytes("f")));
    assertTrue(world.scheduler.nowNanos() - began < 2_200_000_000L, "the failover is quick again");
  }

  @Test
  void aTailThatMovedIsFoundAtTheMaster() {
    AppendSession appender = world.random();
    world.await(appender.append(World.bytes("a")));
    world.cluster.rollOver();
    world.cluster.chunks.get(0).primaryKnowsSeal = true;
    assertEquals(1, world.await(appender.append(World.bytes("b"))).offset());
    assertFalse(
        world.cluster.masterRequests.stream().anyMatch(MasterRequest.SealChunk.class::isInstance));
  }

  @Test
  void eventuallySealsTheChunkOfAFencedPrimary() {
    AppendSession appender = world.random();
    world.await(appender.append(World.bytes("a")));
    world.cluster.tail().refusing = true;
    world.await(appender.append(World.bytes("b")));
    assertEquals("ab", world.content());
    assertEquals(2, world.cluster.chunks.size());
  }

  /** Otherwise a flush could miss an append that another thread has dequeued but not yet failed. */
  @Test
  void appendsQueuedBeforeACloseFailOnTheLoop() {
    AppendSession appender = world.random();
    CompletableFuture<Appended> before = appender.append(World.bytes("a"));
    world.client.close(appender);
    world.awaitFailure(Failure.Kind.CLOSED, appender.append(World.bytes("b")));
    assertFalse(before.isDone());
    world.await(appender.flush());
    assertTrue(before.isDone());
    world.awaitFailure(Failure.Kind.CLOSED, before);
  }

  @Test
  void anAppendAfterTheEndOfItsClientFails() {
    AppendSession appender = world.random();
    world.await(world.client.end());
    world.awaitFailure(Failure.Kind.CLOSED, appender.append(World.bytes("a")));
  }

  @Test
  void aNamedWriterResumesAfterTheLastSequence() {
    AppendSession first = world.named("ingest");
    world.await(first.append(10, World.bytes("ten"), AppendRecord.ANY_LENGTH));
    world.await(first.append(20, World.bytes("twenty"), AppendRecord.ANY_LENGTH));
    AppendSession second =
        world.await(world.newClient().appender(FakeCluster.FILE, "ingest", World.SETTINGS));
    assertEquals(20, second.lastSequence());
    assertEquals(
        new Appended(10, 0, 3, true),
        world.await(second.append(10, World.bytes("ten"), AppendRecord.ANY_LENGTH)));
    assertEquals(21, world.await(second.append(World.bytes("next"))).sequence());
    assertEquals("tentwentynext", world.content());
  }

  @Test
  void theEarlierIncarnationIsFenced() {
    AppendSession first = world.named("ingest");
    world.await(first.append(World.bytes("a")));
    AppendSession second =
        world.await(world.newClient().appender(FakeCluster.FILE, "ingest", World.SETTINGS));
    world.awaitFailure(Failure.Kind.WRITER_FENCED, first.append(World.bytes("b")));
    world.awaitFailure(Failure.Kind.APPENDER_STOPPED, first.append(World.bytes("c")));
    world.await(second.append(World.bytes("d")));
    assertEquals("ad", world.content());
  }

  @Test
  void aRecordThatRunsOutOfTimeAfterItWasSentIsUnknownAndEndsTheAppender() {
    AppendSession appender = world.named("w");
    world.await(appender.append(World.bytes("a")));
    for (int i = 0; i < FakeCluster.SERVERS; i++) {
      world.network.droppingReplies.add(FakeCluster.server(i));
    }
    Failure unknown =
        world.awaitFailure(Failure.Kind.OUTCOME_UNKNOWN, appender.append(World.bytes("b")));
    assertEquals(2, unknown.detail());
    assertEquals(appender.writer(), unknown.writer());
    world.network.droppingReplies.clear();
    world.awaitFailure(Failure.Kind.APPENDER_STOPPED, appender.append(World.bytes("c")));
    assertEquals(Optional.of(new Appended(2, 1, 1, true)), world.await(appender.resolve(2)));
    assertEquals("ab", world.content());
  }

  @Test
  void anUnsentRecordFailsAsNotWritten() {
    world.cluster.tooFewServers = true;
    AppendSession appender = world.random();
    Failure failure =
        world.awaitFailure(Failure.Kind.UNAVAILABLE, appender.append(World.bytes("a")));
    assertTrue(failure.message().contains("needs 2 chunkservers"), failure.message());
  }

  @Test
  void resolvesAnUnusedSequenceAsNeverWritten() {
    AppendSession appender = world.named("w");
    world.await(appender.append(5, World.bytes("five"), AppendRecord.ANY_LENGTH));
    assertEquals(Optional.empty(), world.await(appender.resolve(4)));
    assertEquals(Optional.empty(), world.await(appender.resolve(6)));
    assertEquals(6, world.await(appender.append(World.bytes("six"))).sequence());
  }

  @Test
  void aSequenceInFlightCannotBeResolved() {
    AppendSession appender = world.named("w");
    CompletableFuture<Appended> inFlight = appender.append(World.bytes("a"));
    world.awaitFailure(Failure.Kind.INVALID_ARGUMENT, appender.resolve(1));
    world.await(inFlight);
  }

  /**
   * Otherwise the record would be sent under the new epoch after it was resolved as never written.
   */
  @Test
  void aQueuedSequenceCannotBeResolved() {
    AppendSession appender = world.named("w");
    world.await(appender.append(World.bytes("a")));
    world.network.silent.add(world.cluster.tail().description.primary().address());
    List<CompletableFuture<Appended>> sent = appendMany(appender, 10);
    world.runMillis(5);
    CompletableFuture<Appended> queued = appender.append(World.bytes("b"));
    world.runMillis(5);
    world.awaitFailure(Failure.Kind.INVALID_ARGUMENT, appender.resolve(12));
    sent.forEach(world::await);
    assertEquals(12, world.await(queued).sequence());
  }

  /** Only a raised epoch can rule the record out. */
  @Test
  void anAbsentRecordStaysUnknownUntilItIsResolved() {
    WriterSettings shortTimeout = World.SETTINGS.withDelivery(1_000_000_000L);
    AppendSession appender =
        world.await(world.client.appender(FakeCluster.FILE, "w", shortTimeout));
    world.await(appender.append(World.bytes("a")));
    for (int i = 0; i < FakeCluster.SERVERS; i++) {
      world.network.silent.add(FakeCluster.server(i));
    }
    world.awaitFailure(Failure.Kind.OUTCOME_UNKNOWN, appender.append(World.bytes("b")));
    world.network.silent.clear();
    world.awaitFailure(
        Failure.Kind.OUTCOME_UNKNOWN,
        appender.append(2, World.bytes("b"), AppendRecord.ANY_LENGTH));
    assertEquals(Optional.empty(), world.await(appender.resolve(2)));
  }

  /** The writer raised its own epoch, but the reply was lost. */
  @Test
  void anUnansweredResolveDoesNotFenceItsOwnWriter() {
    AppendSession appender = world.named("w");
    world.await(appender.append(World.bytes("a")));
    for (int i = 0; i < FakeCluster.SERVERS; i++) {
      world.network.droppingReplies.add(FakeCluster.server(i));
    }
    world.awaitFailure(Failure.Kind.UNAVAILABLE, appender.resolve(2));
    CompletableFuture<Appended> queued = appender.append(World.bytes("b"));
    world.runMillis(10);
    world.network.droppingReplies.clear();
    assertEquals(2, world.await(queued).sequence());
    assertEquals(Optional.empty(), world.await(appender.resolve(3)));
    assertEquals("ab", world.content());
  }

  @Test
  void findsOldSequencesWithOneRequestPerPage() {
    AppendSession first = world.named("w");
    for (int i = 1; i <= 50; i++) {
      List<CompletableFuture<Appended>> some = appendMany(first, 100);
      some.forEach(world::await);
      world.cluster.rollOver();
      world.cluster.chunks.get(world.cluster.chunks.size() - 2).primaryKnowsSeal = true;
    }
    AppendSession second =
        world.await(world.newClient().appender(FakeCluster.FILE, "w", World.SETTINGS));
    int requests = world.cluster.masterRequests.size();
    for (long sequence = 1; sequence <= 5_000; sequence += 1) {
      requests++; // Each repeat that comes alone also asks whether the file was truncated.
      String text = "r" + sequence;
      Appended repeated =
          world.await(second.append(sequence, World.bytes(text), AppendRecord.ANY_LENGTH));
      assertTrue(repeated.duplicate());
      assertEquals(
          text,
          world
              .content()
              .substring((int) repeated.offset(), (int) repeated.offset() + repeated.length()));
      if (sequence > 300) {
        sequence += 96;
      }
    }
    assertTrue(world.cluster.masterRequests.size() - requests < 70, "asked the master too often");
    world.awaitFailure(
        Failure.Kind.SEQUENCE_REUSED,
        second.append(7, World.bytes("other"), AppendRecord.ANY_LENGTH));
  }

  @Test
  void oldSequencesAreFoundBehindThousandsOfChunks() {
    AppendSession first = world.named("w");
    world.await(first.append(World.bytes("a")));
    world.cluster.rollOver();
    world.await(first.append(5, World.bytes("b"), AppendRecord.ANY_LENGTH));
    for (int i = 0; i < 4_000; i++) {
      world.cluster.rollOver();
    }
    for (long sequence : new long[] {5, 3, 1}) {
      boolean written = sequence != 3;
      assertEquals(written, world.await(first.resolve(sequence)).isPresent());
    }
  }

  @Test
  void aSearchMayTakeLongerThanTheRequestTimeout() {
    AppendSession reopened = withFirstRecordFarBack(100);
    world.network.searchNanos = 500_000_000;
    long began = world.scheduler.nowNanos();
    assertEquals(new Appended(1, 0, 2, true), world.await(repeatFirst(reopened)));
    assertTrue(world.scheduler.nowNanos() - began > SessionSettings.DEFAULT.requestNanos());
  }

  /** A chunk may hold a million records of other writers. */
  @Test
  void aChunkMayTakeLongerToBeSearchedThanARead() {
    AppendSession reopened = withFirstRecordFarBack(3);
    world.network.searchNanos = 3 * SessionSettings.DEFAULT.readAttemptNanos() / 2;
    assertEquals(new Appended(1, 0, 2, true), world.await(repeatFirst(reopened)));
  }

  /**
   * The chunks of repeated appends may be unreachable for a long time, and a flush waits for all of
   * those appends.
   */
  @Test
  void manyRepeatsThatCannotBeLookedUpFailTogether() {
    AppendSession reopened = withFirstRecordFarBack(3);
    for (int i = 0; i < FakeCluster.SERVERS; i++) {
      world.network.down.add(FakeCluster.server(i));
    }
    long began = world.scheduler.nowNanos();
    for (CompletableFuture<Appended> each :
        Stream.generate(() -> repeatFirst(reopened)).limit(100).toList()) {
      world.awaitFailure(Failure.Kind.OUTCOME_UNKNOWN, each);
    }
    assertTrue(world.scheduler.nowNanos() - began < 2 * SessionSettings.DEFAULT.requestNanos());
    world.network.down.clear();
    assertEquals(new Appended(1, 0, 2, true), world.await(repeatFirst(reopened)));
  }

  @Test
  void closingAnAppenderCancelsItsSearch() {
    AppendSession reopened = withFirstRecordFarBack(100);
    world.network.searchNanos = 500_000_000;
    CompletableFuture<Appended> repetition = repeatFirst(reopened);
    world.runMillis(5_000);
    world.client.close(reopened);
    world.awaitFailure(Failure.Kind.OUTCOME_UNKNOWN, repetition);
    world.runMillis(1_000);
    int requests = world.cluster.masterRequests.size();
    world.runMillis(10_000);
    assertEquals(requests, world.cluster.masterRequests.size());
  }

  /** Reopens a writer that has this many chunks between its first record and its last. */
  private AppendSession withFirstRecordFarBack(int chunks) {
    AppendSession first = world.named("w");
    appendMany(first, 1).forEach(world::await);
    for (int i = 0; i < chunks; i++) {
      world.cluster.rollOver();
    }
    appendMany(first, 1).forEach(world::await);
    appendMany(first, 1).forEach(world::await);
    return world.named("w");
  }

  private static CompletableFuture<Appended> repeatFirst(AppendSession writer) {
    return writer.append(1, World.bytes("r1"), AppendRecord.ANY_LENGTH);
  }

  @Test
  void aSearchStartsAtTheWritersLastRecord() {
    AppendSession writer = world.named("w");
    appendMany(writer, 1).forEach(world::await);
    appendMany(writer, 1).forEach(world::await);
    for (int i = 0; i < 1_000; i++) {
      world.cluster.rollOver();
    }
    AppendSession reopened = world.named("w");
    int requests = world.cluster.masterRequests.size();
    assertEquals(new Appended(1, 0, 2, true), world.await(repeatFirst(reopened)));
    assertTrue(world.cluster.masterRequests.size() - requests < 10, "asked the master too often");
  }

  /**
   * Both incarnations continue from the same sequence, and applications often append identical
   * bytes.
   */
  @Test
  void ignoresASuccessorsRecordWithTheSameSequence() {
    AppendSession earlier = world.named("w");
    world.await(earlier.append(World.bytes("tick")));
    AppendSession later =
        world.await(world.newClient().appender(FakeCluster.FILE, "w", World.SETTINGS));
    world.await(later.append(World.bytes("tick")));
    world.awaitFailure(Failure.Kind.WRITER_FENCED, earlier.append(World.bytes("tick")));
    assertEquals("ticktick", world.content());
  }

  @Test
  void anAppendThatWasRecordedBeforeATakeOverIsFoundAfterIt() {
    AppendSession earlier = world.named("w");
    world.await(earlier.append(World.bytes("a")));
    for (int i = 0; i < FakeCluster.SERVERS; i++) {
      world.network.droppingReplies.add(FakeCluster.server(i));
    }
    CompletableFuture<Appended> unacknowledged = earlier.append(World.bytes("b"));
    world.runMillis(1_000);
    world.network.droppingReplies.clear();
    AppendSession later =
        world.await(world.newClient().appender(FakeCluster.FILE, "w", World.SETTINGS));
    world.await(later.append(World.bytes("c")));
    assertEquals(new Appended(2, 1, 1, true), world.await(unacknowledged));
    assertEquals("abc", world.content());
  }

  @Test
  void aGapThatWasNeverRecordedIsOutOfSequence() {
    AppendSession appender = world.named("w");
    world.await(appender.append(5, World.bytes("five"), AppendRecord.ANY_LENGTH));
    world.await(appender.append(9, World.bytes("nine"), AppendRecord.ANY_LENGTH));
    Failure failure =
        world.awaitFailure(
            Failure.Kind.OUT_OF_SEQUENCE,
            appender.append(7, World.bytes("seven"), AppendRecord.ANY_LENGTH));
    assertEquals(9, failure.detail());
    assertEquals(10, world.await(appender.append(World.bytes("ten"))).sequence());
  }

  @Test
  void aFailedPreconditionIsFinalAndTheAppenderContinues() {
    AppendSession appender = world.random();
    world.await(appender.append(World.bytes("abc")));
    Failure failure =
        world.awaitFailure(
            Failure.Kind.PRECONDITION_FAILED, appender.append(0, World.bytes("x"), 2));
    assertEquals(3, failure.detail());
    assertEquals(3, world.await(appender.append(0, World.bytes("d"), 3)).offset());
    assertEquals("abcd", world.content());
  }

  @Test
  void theSameSequenceTwiceInFlightHasOneOutcome() {
    AppendSession appender = world.named("w");
    CompletableFuture<Appended> one = appender.append(3, World.bytes("x"), AppendRecord.ANY_LENGTH);
    CompletableFuture<Appended> two = appender.append(3, World.bytes("x"), AppendRecord.ANY_LENGTH);
    CompletableFuture<Appended> other =
        appender.append(3, World.bytes("y"), AppendRecord.ANY_LENGTH);
    world.awaitFailure(Failure.Kind.SEQUENCE_REUSED, other);
    assertEquals(world.await(one).offset(), world.await(two).offset());
    assertEquals("x", world.content());
  }

  @Test
  void appendsContinueWhileNoMasterAnswers() {
    AppendSession appender = world.random();
    world.await(appender.append(World.bytes("a")));
    world.network.down.addAll(FakeNetwork.MASTERS);
    String primary = world.cluster.tail().description.primary().address();
    for (int i = 0; i < 5; i++) {
      CompletableFuture<Appended> next = appender.append(World.bytes("b"));
      world.network.down.add(primary);
      world.network.breakLanes(primary);
      world.runMillis(50);
      world.network.down.remove(primary);
      world.await(next);
    }
    assertEquals("abbbbb", world.content());
    assertEquals(1, world.cluster.chunks.size());
  }

  @Test
  void createsFewChunksWhileNoChunkserverIsReachable() {
    AppendSession appender = world.random();
    world.await(appender.append(World.bytes("a")));
    for (int i = 0; i < FakeCluster.SERVERS; i++) {
      world.network.down.add(FakeCluster.server(i));
    }
    CompletableFuture<Appended> waiting = appender.append(World.bytes("b"));
    world.runMillis(60_000);
    assertTrue(world.cluster.chunks.size() < 100, "chunks: " + world.cluster.chunks.size());
    world.network.down.clear();
    world.await(waiting);
    assertEquals("ab", world.content());
  }

  @Test
  void closesAnAnonymousWriterAtThePrimary() {
    AppendSession appender = world.random();
    world.await(appender.append(World.bytes("a")));
    world.client.close(appender);
    AppendSession named = world.named("w");
    world.await(named.append(World.bytes("b")));
    world.await(world.client.end());
    assertEquals(Set.of(appender.writer()), world.cluster.closedWriters);
  }

  @Test
  void findsADirectWriteAfterAnotherSearch() {
    AppendSession appender = world.named("w");
    world.await(numbered(appender, 10));
    world.await(numbered(appender, 20));
    world.cluster.rollOver();
    world.await(numbered(appender, 30));
    world.awaitFailure(Failure.Kind.OUT_OF_SEQUENCE, numbered(appender, 15));
    Appended first = world.await(numbered(appender, 40));
    world.cluster.tail().directWriteSequence = 40;
    var unused = numbered(appender, 15);
    assertEquals(first.offset(), world.await(numbered(appender, 40)).offset());
  }

  private static CompletableFuture<Appended> numbered(AppendSession appender, long sequence) {
    return appender.append(sequence, World.bytes("r" + sequence), AppendRecord.ANY_LENGTH);
  }

  @Test
  void closingAWriterFollowsTheTail() {
    AppendSession closed = world.random();
    AppendSession open = world.random();
    world.await(closed.append(World.bytes("a")));
    world.await(open.append(World.bytes("b")));
    world.cluster.rollOver();
    world.client.close(closed);
    world.runMillis(100);
    assertEquals(Set.of(closed.writer()), world.cluster.closedWriters);
    world.await(world.client.end());
    assertEquals(Set.of(closed.writer(), open.writer()), world.cluster.closedWriters);
  }

  @Test
  void closingFailsAppendsInFlightAsUnknown() {
    AppendSession appender = world.random();
    world.await(appender.append(World.bytes("a")));
    CompletableFuture<Appended> late = appender.append(World.bytes("b"));
    world.client.close();
    world.awaitFailure(Failure.Kind.OUTCOME_UNKNOWN, late);
    world.awaitFailure(Failure.Kind.CLOSED, appender.append(World.bytes("c")));
  }

  private List<CompletableFuture<Appended>> appendMany(AppendSession appender, int count) {
    List<CompletableFuture<Appended>> all = new ArrayList<>();
    long last = appender.lastSequence();
    for (int i = 1; i <= count; i++) {
      all.add(appender.append(World.bytes("r" + (last + i))));
    }
    return all;
  }

  @Test
  void closingWaitsUntilTheGrantIsReturned() {
    AppendSession appender = world.named("w");
    AppendOutcome outcome = new AppendOutcome(AppendOutcome.Kind.COMMITTED, 1, 0, 1);
    world.cluster.tail().forcedReply =
        new ChunkReply.Appended(List.of(outcome), null, new Position(1, 1, Digest.NONE));
    world.await(appender.append(World.bytes("a")));
    world.await(world.client.end());
    assertEquals(1, world.cluster.grantsReturned);
  }

  @Test
  void survivesAQuotaRefusalThatAnotherWritersRecordCaused() {
    world.cluster.quotaRefusals = 1;
    AppendSession appender = world.named("w");
    for (int i = 0; i < 5; i++) {
      world.cluster.tail().seal();
      world.cluster.tail().primaryKnowsSeal = true;
      world.cluster.quotaRefusals = 1;
      world.await(appender.append(World.bytes("a")));
    }

    world.cluster.tail().seal();
    world.cluster.tail().primaryKnowsSeal = true;
    world.cluster.quotaRefusals = Integer.MAX_VALUE;
    world.awaitFailure(Failure.Kind.QUOTA_EXCEEDED, appender.append(World.bytes("b")));
    assertEquals("aaaaa", world.content());
  }
}
