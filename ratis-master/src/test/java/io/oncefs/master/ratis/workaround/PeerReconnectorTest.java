package io.oncefs.master.ratis.workaround;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.master.ratis.membership.RaftTiming;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.LeaderInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class PeerReconnectorTest {
  private static final RaftPeerId PEER = RaftPeerId.valueOf("peer");

  private final SimScheduler scheduler = new SimScheduler(1);
  private final SimHost host = new SimHost(scheduler, new FailOnFault());
  private final List<Long> reconnectedAtSeconds = new ArrayList<>();
  private final PeerReconnector reconnector =
      new PeerReconnector(
          host,
          RaftTiming.server(),
          peer -> reconnectedAtSeconds.add(NANOSECONDS.toSeconds(scheduler.nowNanos())));

  private void advance(long seconds) {
    long end = scheduler.nowNanos() + SECONDS.toNanos(seconds);
    scheduler.after(SECONDS.toNanos(seconds), () -> {});
    while (scheduler.nowNanos() < end) {
      scheduler.step();
    }
  }

  private long millis() {
    return NANOSECONDS.toMillis(scheduler.nowNanos());
  }

  private void lead(LongSupplier silentMillis) {
    reconnector.watch(
        host.newLoop("watch"),
        () ->
            RoleInfoProto.newBuilder()
                .setRoleElapsedTimeMs(millis())
                .setLeaderInfo(
                    LeaderInfoProto.newBuilder()
                        .addFollowerInfo(
                            ServerRpcProto.newBuilder()
                                .setId(RaftPeerProto.newBuilder().setId(PEER.toByteString()))
                                .setLastRpcElapsedTimeMs(silentMillis.getAsLong())))
                .build());
  }

  @Test
  void aLeaderReconnectsToASilentFollowerEveryFifteenSeconds() {
    lead(this::millis);
    advance(14);
    assertEquals(List.of(), reconnectedAtSeconds);
    advance(36);
    assertEquals(3, reconnectedAtSeconds.size(), reconnectedAtSeconds::toString);
  }

  @Test
  void aFollowerThatAnswersKeepsItsConnection() {
    lead(() -> 14_000);
    advance(60);
    assertEquals(List.of(), reconnectedAtSeconds);
  }

  private void failRounds(int count) {
    for (int i = 0; i < count; i++) {
      long sentNanos = reconnector.nanos();
      advance(1);
      reconnector.voteFailed(PEER, sentNanos);
    }
  }

  @Test
  void aCandidateReconnectsAfterEachRequestTimeoutWithoutAnAnswer() {
    failRounds(10);
    assertEquals(List.of(3L, 6L, 9L), reconnectedAtSeconds);
  }

  @Test
  void failuresBeforeAnAnswerOrInAnEarlierElectionDoNotCount() {
    failRounds(2);
    reconnector.voteAnswered(PEER);
    failRounds(2);
    advance(60);
    failRounds(2);
    advance(1);
    assertEquals(List.of(), reconnectedAtSeconds);
  }

  @Test
  void aFailureOnTheOldConnectionDoesNotEndTheNewOne() {
    long sentNanos = reconnector.nanos();
    failRounds(3);
    advance(1);
    reconnector.voteFailed(PEER, sentNanos);
    advance(1);
    assertEquals(List.of(3L), reconnectedAtSeconds);
  }
}
