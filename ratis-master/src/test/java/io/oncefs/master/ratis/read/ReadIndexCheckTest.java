package io.oncefs.master.ratis.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.PeerCalls;
import io.oncefs.master.log.PeerStatus;
import io.oncefs.master.ratis.membership.VoterSet;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class ReadIndexCheckTest {
  private static final long TERM = 7;
  private static final long MILLIS = 1_000_000L;
  private static final RaftPeerId SELF = RaftPeerId.valueOf("m0");

  private final SimScheduler scheduler = new SimScheduler(1);
  private final SimHost host = new SimHost(scheduler, new FailOnFault());
  private final FakeVoters voters = new FakeVoters();
  private final ReadIndexCheck check =
      new ReadIndexCheck(voters, host.clock(), host.newLoop("proof"), Duration.ofSeconds(2));

  private static List<RaftPeer> peers(int from, int to) {
    return IntStream.rangeClosed(from, to)
        .mapToObj(i -> RaftPeer.newBuilder().setId("m" + i).setAddress("h:" + (9000 + i)).build())
        .toList();
  }

  private CompletableFuture<Void> begin(int others) {
    return check.begin(SELF, new VoterSet(peers(0, others), List.of()), TERM);
  }

  private void runFor(long nanos) {
    long end = scheduler.nowNanos() + nanos;
    scheduler.after(nanos, () -> {});
    while (scheduler.nowNanos() < end) {
      scheduler.step();
    }
  }

  @Test
  void asksOnlyTheVoterThatRepliedLast() {
    CompletableFuture<Void> first = begin(2);
    assertEquals(List.of("m1"), voters.names());
    voters.lastRequest("m1").term.accept(TERM);
    assertTrue(first.isDone());

    voters.requests.clear();
    CompletableFuture<Void> second = begin(2);
    runFor(11 * MILLIS);
    voters.lastRequest("m2").term.accept(TERM);
    assertTrue(second.isDone());

    voters.requests.clear();
    CompletableFuture<Void> third = begin(2);
    assertEquals(List.of("m2"), voters.names());
    assertFalse(third.isDone());
  }

  @Test
  void asksTheOtherVoterAfterTenMillisecondsOfSilence() {
    CompletableFuture<Void> read = begin(2);
    runFor(11 * MILLIS);
    assertEquals(List.of("m1", "m2"), voters.names());
    voters.lastRequest("m2").term.accept(TERM);
    assertTrue(read.isDone());
  }

  @Test
  void aPausedVoterDelaysOnlyOneRead() {
    assertFalse(begin(2).isDone());
    voters.lastRequest("m1").term.accept(TERM);
    for (int i = 0; i < 100; i++) {
      voters.requests.clear();
      CompletableFuture<Void> read = begin(2);
      runFor(i == 0 ? 11 * MILLIS : MILLIS);
      assertEquals(i == 0 ? List.of("m1", "m2") : List.of("m2"), voters.names());
      voters.lastRequest("m2").term.accept(TERM);
      assertTrue(read.isDone());
    }
  }

  @Test
  void asksTheOtherVoterImmediatelyAfterAFailure() {
    CompletableFuture<Void> read = begin(2);
    voters.lastRequest("m1").noAnswer.run();
    assertEquals(List.of("m1", "m2"), voters.names());
    voters.lastRequest("m2").term.accept(TERM);
    assertTrue(read.isDone());
  }

  @Test
  void asksTheOtherVoterImmediatelyIfACallThrows() {
    voters.throwsFor = "m1";
    CompletableFuture<Void> read = begin(2);
    assertEquals(List.of("m2"), voters.names());
    voters.lastRequest("m2").term.accept(TERM);
    assertTrue(read.isDone());
  }

  @Test
  void failsAtTheDeadlineIfAllCallsThrowAndThenRecovers() {
    voters.throwsFor = "m1";
    CompletableFuture<Void> read = begin(1);
    runFor(3_000 * MILLIS);
    assertTrue(read.isCompletedExceptionally());

    voters.throwsFor = "";
    CompletableFuture<Void> next = begin(2);
    runFor(11 * MILLIS);
    assertEquals(List.of("m1", "m2"), voters.names());
    voters.lastRequest("m2").term.accept(TERM);
    assertTrue(next.isDone());
  }

  @Test
  void aVoterInALaterTermConfirmsNothing() {
    CompletableFuture<Void> read = begin(2);
    voters.lastRequest("m1").term.accept(TERM + 1);
    assertFalse(read.isDone());
    voters.lastRequest("m2").term.accept(TERM + 1);
    runFor(100 * MILLIS);
    assertFalse(read.isDone());
    assertTrue(voters.names().size() > 2, "they are asked again");
  }

  @Test
  void ignoresAReplyToAnEarlierCheck() {
    CompletableFuture<Void> first = begin(2);
    FakeVoters.Request late = voters.lastRequest("m1");
    runFor(11 * MILLIS);
    voters.lastRequest("m2").term.accept(TERM);
    assertTrue(first.isDone());

    CompletableFuture<Void> second = begin(2);
    late.term.accept(TERM);
    assertFalse(second.isDone(), "it was given before this read came");
    voters.requests.clear();
    runFor(11 * MILLIS);
    voters.lastRequest("m1").term.accept(TERM);
    assertTrue(second.isDone());
  }

  @Test
  void asksTwoOfFourOtherVotersAndNeedsBoth() {
    CompletableFuture<Void> read = begin(4);
    assertEquals(List.of("m1", "m2"), voters.names());
    voters.lastRequest("m2").term.accept(TERM);
    assertFalse(read.isDone());
    runFor(11 * MILLIS);
    assertEquals(List.of("m1", "m2", "m3", "m4"), voters.names());
    voters.lastRequest("m4").term.accept(TERM);
    assertTrue(read.isDone());

    voters.requests.clear();
    CompletableFuture<Void> next = begin(4);
    assertEquals(List.of("m4", "m2"), voters.names());
    assertFalse(next.isDone());
  }

  @Test
  void whileVotersAreReplacedAMajorityOfBothSetsHasToAgree() {
    CompletableFuture<Void> read = check.begin(SELF, new VoterSet(peers(0, 2), peers(2, 4)), TERM);
    runFor(11 * MILLIS);
    voters.lastRequest("m1").term.accept(TERM);
    voters.lastRequest("m2").term.accept(TERM);
    assertFalse(read.isDone(), "only one of the previous voters agrees");
    voters.lastRequest("m4").term.accept(TERM);
    assertTrue(read.isDone());
  }

  @Test
  void failsIfAMajorityStaysSilent() {
    CompletableFuture<Void> read = begin(2);
    runFor(11 * MILLIS);
    for (int i = 0; i < 200 && !read.isDone(); i++) {
      List<FakeVoters.Request> asked = List.copyOf(voters.requests);
      voters.requests.clear();
      asked.forEach(each -> each.noAnswer.run());
      runFor(21 * MILLIS);
    }
    assertTrue(read.isCompletedExceptionally());
  }

  @Test
  void failsWhenLeadershipIsLost() {
    CompletableFuture<Void> read = begin(2);
    check.lost();
    runFor(MILLIS);
    assertTrue(read.isCompletedExceptionally());
    voters.lastRequest("m1").term.accept(TERM);
    assertTrue(read.isCompletedExceptionally());
  }

  @Test
  void stopsItsTimerWithoutReads() {
    CompletableFuture<Void> read = begin(2);
    voters.lastRequest("m1").term.accept(TERM);
    assertTrue(read.isDone());
    runFor(100 * MILLIS);
    assertFalse(scheduler.step(), "the timer must stop");
  }

  /** Records the requests to the voters, so that the test can answer them. */
  private static final class FakeVoters implements PeerCalls {
    private final List<Request> requests = new ArrayList<>();
    private String throwsFor = "";

    private record Request(String node, LongConsumer term, Runnable noAnswer) {}

    @Override
    public void ask(
        NodeId node, String logAddress, Consumer<PeerStatus> answer, Consumer<Failure> onFailure) {
      if (node.value().equals(throwsFor)) {
        throw new IllegalStateException("on purpose");
      }
      requests.add(
          new Request(
              node.value(),
              term -> answer.accept(PeerStatus.ofTerm(term)),
              () -> onFailure.accept(Failure.NO_ANSWER)));
    }

    List<String> names() {
      return requests.stream().map(Request::node).toList();
    }

    /** Returns the last request to this voter. */
    Request lastRequest(String node) {
      return requests.stream()
          .filter(each -> each.node().equals(node))
          .reduce((earlier, later) -> later)
          .orElseThrow(() -> new AssertionError(node + " was not asked: " + names()));
    }
  }
}
