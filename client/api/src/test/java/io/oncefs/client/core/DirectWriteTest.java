package io.oncefs.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.core.WriterEffect.NeedTail;
import io.oncefs.client.core.WriterEffect.ReturnTurn;
import io.oncefs.client.core.WriterEffect.Send;
import io.oncefs.client.core.WriterEffect.SendPrepare;
import io.oncefs.client.core.WriterEffect.Succeed;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Digest;
import io.oncefs.common.FileId;
import io.oncefs.common.Generation;
import io.oncefs.common.Id128;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.common.StoreId;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply.AppendOutcome;
import io.oncefs.protocol.ChunkReply.Appended;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkReply.Vote;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.rpc.CallFailure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the writer's side of a direct write. */
class DirectWriteTest {
  private static final long START = 1 << 20;
  private static final Position GRANT = new Position(7, 100, new Digest(5));

  private final WriterSession<String> session =
      new WriterSession<>(WriterId.named("w"), new WriterEpoch(3), 0, WriterSettings.DEFAULT, 1);
  private long now = 1_000_000_000_000L;
  private List<WriterEffect<String>> effects = List.of();

  /** The primary's copy of the last direct write. */
  private Send<String> sent;

  @BeforeEach
  void obtainGrant() {
    offer("a");
    long lookupId = only(NeedTail.class).lookupId();
    session.onTail(lookupId, new Tail(chunk(4), now), now);
    step();
    Send<String> first = onlySend();
    assertTrue(first.append().takesTurns());
    assertNull(first.append().prepared());
    AppendOutcome outcome = new AppendOutcome(AppendOutcome.Kind.COMMITTED, 1, START + 99, 1);
    session.onReply(first.number(), new Appended(List.of(outcome), null, GRANT), now);
    step();
  }

  private static ChunkInfo chunk(long number) {
    List<ReplicaLocation> replicas = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      replicas.add(
          new ReplicaLocation(new StoreId(new Id128(0, i)), new Generation(1), "c" + i + ":1"));
    }
    return new ChunkInfo(
        new ChunkDescription(new ChunkId(number), new FileId(1), START, 4 << 20, replicas, null),
        null);
  }

  private void offer(String text) {
    Slice bytes = Slice.of(text.getBytes(StandardCharsets.UTF_8));
    session.offer(
        text, session.lastOffered() + 1, bytes, bytes.crc32c(), AppendRecord.ANY_LENGTH, now);
    step();
  }

  private void step() {
    effects = session.effects(now);
  }

  private <E> List<E> all(Class<E> type) {
    return effects.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private <E> E only(Class<E> type) {
    assertEquals(1, all(type).size(), effects::toString);
    return all(type).get(0);
  }

  @SuppressWarnings("unchecked")
  private Send<String> onlySend() {
    return only(Send.class);
  }

  /** Offers a record, and checks that it is sent to all replicas. */
  private void sendToAll(String text) {
    offer(text);
    sent = onlySend();
    assertEquals(2, all(SendPrepare.class).size(), effects::toString);
  }

  private void castVote(int replica, boolean renewed) {
    Vote vote = new Vote(sent.append().prepared(), renewed);
    if (replica == 0) {
      session.onReply(sent.number(), vote, now);
    } else {
      session.onVote(sent.number(), replica, vote, now);
    }
    step();
  }

  @Test
  void sendsToAllReplicasAndCommitsWithAllVotes() {
    sendToAll("bc");
    assertEquals(8, sent.append().prepared().lsn());
    assertEquals(102, sent.append().prepared().length());
    castVote(2, false);
    castVote(0, true);
    assertEquals(0, all(Succeed.class).size(), "one vote is missing");
    castVote(1, false);
    assertEquals(START + 100, only(Succeed.class).appended().offset());
    sendToAll("d");
    assertEquals(9, sent.append().prepared().lsn());
  }

  @Test
  void rejectsAVoteForAnotherPosition() {
    sendToAll("b");
    castVote(0, true);
    castVote(1, false);
    session.onVote(sent.number(), 2, new Vote(GRANT), now);
    step();
    assertEquals(0, all(Succeed.class).size());
    assertFalse(only(ReturnTurn.class).turn().everywhere());
  }

  @Test
  void returnsAnIdleGrant() {
    assertEquals(now + DirectWrite.IDLE_NANOS, session.wakeNanos());
    now = session.wakeNanos();
    step();
    assertEquals(GRANT, only(ReturnTurn.class).turn().at());
    assertTrue(only(ReturnTurn.class).turn().everywhere());
    offer("b");
    assertNull(onlySend().append().prepared());
  }

  @Test
  void returnsAGrantThatIsNotRenewed() {
    sendToAll("b");
    castVote(1, false);
    castVote(2, false);
    castVote(0, false);
    assertEquals(sent.append().prepared(), only(ReturnTurn.class).turn().at());
    only(Succeed.class);
  }

  @Test
  void sendsALargeAppendOnlyToThePrimary() {
    offer("x".repeat(100_000));
    only(ReturnTurn.class);
    assertNull(onlySend().append().prepared());
    assertEquals(0, all(SendPrepare.class).size());
  }

  @Test
  void sendsARetryOnlyToThePrimary() {
    sendToAll("b");
    session.onReply(sent.number(), new Refused(Code.OVERLOADED, 0, ""), now);
    step();
    now = session.wakeNanos();
    step();
    Send<String> resent = onlySend();
    assertNull(resent.append().prepared());
    // The reply to the resent record carries a grant.
    offer("c");
    session.onReply(resent.number(), new Appended(List.of(), null, GRANT), now);
    step();
    now = session.wakeNanos();
    step();
    assertEquals(0, all(SendPrepare.class).size());
  }

  @Test
  void nothingElseIsSentUntilAllHaveVoted() {
    sendToAll("b");
    offer("c");
    offer("d");
    assertEquals(0, all(Send.class).size());
    castVote(0, true);
    castVote(1, false);
    castVote(2, false);
    only(ReturnTurn.class);
    assertEquals(2, onlySend().append().records().size());
  }

  @Test
  void aFailedReplicaEndsTheChunkAndTheAppendIsRetried() {
    sendToAll("b");
    session.onNoVote(sent.number(), CallFailure.BROKEN + "", now);
    step();
    assertFalse(only(ReturnTurn.class).turn().everywhere());
    now = session.wakeNanos();
    step();
    assertNull(onlySend().append().prepared());
    assertEquals(2, onlySend().append().records().get(0).sequence());
  }

  @Test
  void aSilentReplicaEndsTheChunk() {
    sendToAll("b");
    castVote(1, false);
    assertTrue(
        session.wakeNanos() > now + DirectWrite.VOTE_NANOS, "the primary's disk may be slow");
    castVote(0, true);
    now += DirectWrite.VOTE_NANOS;
    step();
    assertEquals(0, all(ReturnTurn.class).size(), "its vote may wait to be read");
    now = session.wakeNanos();
    step();
    assertFalse(only(ReturnTurn.class).turn().everywhere());
  }

  @Test
  void countsAVoteThatArrivedDuringAProcessPause() {
    sendToAll("b");
    castVote(0, true);
    now += 2 * DirectWrite.VOTE_NANOS;
    castVote(1, false);
    castVote(2, false);
    only(Succeed.class);
    assertEquals(0, all(ReturnTurn.class).size());
  }

  @Test
  void requestsNoGrantForAWhileAfterAMissingVote() {
    sendToAll("b");
    session.onNoVote(sent.number(), "unreachable", now);
    step();
    now = session.wakeNanos();
    step();
    assertFalse(onlySend().append().takesTurns());
    AppendOutcome outcome = new AppendOutcome(AppendOutcome.Kind.DUPLICATE, 2, START + 100, 1);
    session.onReply(onlySend().number(), new Appended(List.of(outcome), null), now);
    now += 2_000_000_000L;
    offer("c");
    assertTrue(onlySend().append().takesTurns());
  }

  @Test
  void returnsAGrantAtOnceIfAnotherAppendIsInFlight() {
    now += DirectWrite.IDLE_NANOS;
    step();
    offer("b");
    Send<String> first = onlySend();
    offer("c");
    AppendOutcome outcome = new AppendOutcome(AppendOutcome.Kind.COMMITTED, 2, START + 100, 1);
    session.onReply(first.number(), new Appended(List.of(outcome), null, GRANT), now);
    step();
    assertTrue(only(ReturnTurn.class).turn().everywhere());
  }

  @Test
  void doesNotCommitIfThePrimaryRefuses() {
    sendToAll("b");
    castVote(1, false);
    castVote(2, false);
    session.onReply(sent.number(), new Refused(Code.OVERLOADED, 0, ""), now);
    step();
    assertFalse(only(ReturnTurn.class).turn().everywhere());
    assertEquals(0, all(Succeed.class).size());
  }

  @Test
  void aStoppedSessionReturnsItsGrant() {
    session.abandon(Failure.of(Failure.Kind.CLOSED, "closed"));
    step();
    assertTrue(only(ReturnTurn.class).turn().everywhere());
  }
}
