package io.oncefs.chunk.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Id128;
import io.oncefs.common.Limits;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.NotLeader;
import io.oncefs.protocol.MasterReply.Noted;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealChunk;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.MasterRequest.Touch;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeaderClientTest {
  private static final MasterRequest ANY = new MasterRequest.ConfirmLeader(new ChunkId(1));
  private static final NotLeader NO_KNOWN_LEADER = new NotLeader(null);

  private final SimScheduler scheduler = new SimScheduler(1);
  private final SimHost host = new SimHost(scheduler, new FailOnFault());
  private final Queue<Call> calls = new ArrayDeque<>();
  private final List<MasterReply> replies = new ArrayList<>();
  private final LeaderClient leader =
      new LeaderClient(
          host.newLoop("control"),
          (master, request, timeoutNanos, listener) ->
              calls.add(new Call(master, request, timeoutNanos, listener)),
          List.of("first", "second", "third"));

  /** A call to a master that waits for the test to answer it. */
  private record Call(
      String master,
      MasterRequest request,
      long timeoutNanos,
      CallListener<MasterReply> listener) {}

  private void ask(MasterRequest request) {
    leader.ask(request, replies::add);
    runUntilIdle();
  }

  private void runUntilIdle() {
    while (scheduler.step()) {}
  }

  /** Answers the oldest call, which must be at this master. */
  private void answer(String master, MasterReply reply) {
    Call call = calls.remove();
    assertEquals(master, call.master());
    call.listener().onReply(reply);
    runUntilIdle();
  }

  private void failCall(String master, CallFailure failure) {
    Call call = calls.remove();
    assertEquals(master, call.master());
    call.listener().onFailure(failure, "");
    runUntilIdle();
  }

  @Test
  void remembersALeaderHint() {
    ask(ANY);
    answer("first", new NotLeader("third"));
    answer("third", new Noted());
    ask(ANY);
    answer("third", new Noted());
    assertEquals(List.of(new Noted(), new Noted()), replies);
  }

  @Test
  void triesTheNextMasterWithoutALeaderHint() {
    ask(ANY);
    answer("first", NO_KNOWN_LEADER);
    answer("second", new NotLeader("second"));
    answer("third", NO_KNOWN_LEADER);
    answer("first", new Noted());
    assertEquals(List.of(new Noted()), replies);
  }

  @Test
  void triesTheNextMasterAfterAFailedCall() {
    ask(ANY);
    failCall("first", CallFailure.UNREACHABLE);
    failCall("second", CallFailure.TIMEOUT);
    answer("third", new Noted());
    assertEquals(List.of(new Noted()), replies);
  }

  @Test
  void waitsLongerForALeaderThatTheOthersKeepNaming() {
    List<Long> seconds = new ArrayList<>();
    ask(ANY);
    while (seconds.size() < 5) {
      Call call = calls.element();
      if (call.master().equals("first")) {
        seconds.add(TimeUnit.NANOSECONDS.toSeconds(call.timeoutNanos()));
        failCall("first", CallFailure.TIMEOUT);
      } else {
        assertEquals(TimeUnit.SECONDS.toNanos(3), call.timeoutNanos());
        answer(call.master(), new NotLeader("first"));
      }
    }
    assertEquals(List.of(3L, 3L, 3L, 6L, 12L), seconds);
  }

  @Test
  void concurrentFailuresDoNotSkipAMaster() {
    ask(ANY);
    ask(ANY);
    failCall("first", CallFailure.BROKEN);
    failCall("first", CallFailure.BROKEN);
    answer("second", new Noted());
    answer("second", new Noted());
  }

  @Test
  void retriesAnUnknownOutcomeWithTheSameRequestId() {
    MasterRequest touch = new Touch(new RequestId(new Id128(1, 2), 3), "/a");
    ask(touch);
    answer("first", new Failed(Failed.Code.OUTCOME_UNKNOWN, ""));
    assertEquals(touch, calls.element().request());
    answer("first", new Failed(Failed.Code.UNAVAILABLE, ""));
    assertEquals(touch, calls.element().request());
    assertEquals(List.of(), replies);
  }

  @Test
  void doesNotRetryAPermanentFailure() {
    Failed notFound = new Failed(Failed.Code.NOT_FOUND, "");
    ask(ANY);
    answer("first", notFound);
    assertEquals(List.of(notFound), replies);
    assertTrue(calls.isEmpty());
  }

  @Test
  void backsOffDuringAnElectionButRetriesSoonAfterIt() {
    long electedNanos = TimeUnit.SECONDS.toNanos(3);
    int attempts = 0;
    ask(ANY);
    while (scheduler.nowNanos() < electedNanos) {
      answer(calls.element().master(), NO_KNOWN_LEADER);
      attempts++;
    }
    assertTrue(attempts < 30, "asked " + attempts + " times");
    long lateMillis = TimeUnit.NANOSECONDS.toMillis(scheduler.nowNanos() - electedNanos);
    assertTrue(lateMillis <= 150, lateMillis + " ms late");
  }

  /**
   * Otherwise a server with many simultaneous requests would miss heartbeats and be declared dead.
   */
  @Test
  void thereIsAlwaysRoomForAHeartbeat() {
    int many = 2 * Limits.MASTER_CALLS_MAX;
    LongStream.rangeClosed(1, many).forEach(chunk -> ask(seal(chunk, SealReason.REPLICA_BROKEN)));
    for (int answered = 0; answered < many; answered++) {
      assertTrue(calls.size() <= Limits.MASTER_CALLS_MAX / 2);
      answer("first", new Noted());
    }
    assertEquals(many, replies.size());
  }

  @Test
  void sendsRestartSealsInOrderEightAtATime() {
    LongStream.rangeClosed(1, 20).forEach(chunk -> ask(seal(chunk, SealReason.PRIMARY_RESTARTED)));
    for (int chunk = 1; chunk <= 20; chunk++) {
      assertEquals(Math.min(8, 21 - chunk), calls.size());
      assertEquals(seal(chunk, SealReason.PRIMARY_RESTARTED), calls.element().request());
      answer("first", new Noted());
    }
    assertEquals(20, replies.size());
  }

  @Test
  void anUrgentSealOvertakesRestartSeals() {
    LongStream.rangeClosed(1, 20).forEach(chunk -> ask(seal(chunk, SealReason.PRIMARY_RESTARTED)));
    MasterRequest urgent = seal(21, SealReason.REPLICA_BROKEN);
    ask(urgent);
    assertTrue(calls.stream().anyMatch(each -> each.request().equals(urgent)));
  }

  private static SealChunk seal(long chunk, SealReason reason) {
    return new SealChunk(new ChunkId(chunk), reason, null, false);
  }
}
