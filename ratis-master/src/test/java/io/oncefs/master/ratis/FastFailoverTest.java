package io.oncefs.master.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.PeerCalls;
import io.oncefs.master.log.PeerStatus;
import io.oncefs.master.ratis.FastFailover.Following;
import io.oncefs.master.ratis.membership.VoterSet;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Followers of m0, whose questions and answers take any time up to 20 ms. */
class FastFailoverTest {
  private static final long TERM = 7;
  private static final long DELAY_NANOS_MAX = 20_000_000L;
  private static final int SEEDS = 200;

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 9})
  void oneStandsForWhomAMajorityCanVote(int size) {
    int split = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      Quorum quorum = new Quorum(size, seed);
      quorum.followers.forEach(Follower::loseLeader);
      quorum.run();
      assertFalse(quorum.stood.isEmpty(), "seed " + seed);
      long heir = quorum.stood.get(0).lastIndex;
      long noLonger = quorum.followers.stream().filter(each -> each.lastIndex <= heir).count();
      assertTrue(noLonger > size / 2, "a majority can vote for it, seed " + seed);
      split += quorum.stood.size() > 1 ? 1 : 0;
    }
    // Of more than three, two majorities may have different heirs at the same moment.
    assertTrue(split <= (size == 3 ? 0 : SEEDS / 10), split + " elections with two candidates");
  }

  @Test
  void oneThatIsCutOffAloneDeposesNobodyAndStopsAsking() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Quorum quorum = new Quorum(3, seed);
      Follower alone = quorum.followers.get(seed % 2);
      alone.loseLeader();
      quorum.followers.get(1 - seed % 2).succession.suspect();
      quorum.run();
      assertEquals(List.of(), quorum.stood);
      assertFalse(alone.succession.peerStatus(TERM).isOrphaned(), "it would be a witness for ever");
    }
  }

  @Test
  void aLeaderThatIsSilentIsLeftToTheTimeouts() {
    Quorum quorum = new Quorum(3, 1);
    for (Follower each : quorum.followers) {
      each.ofLeader = PeerCalls.Failure.NO_ANSWER;
      each.succession.suspect();
    }
    quorum.run();
    assertEquals(List.of(), quorum.stood);
  }

  @Test
  void aLeaderThatAnswersIsAskedOnce() {
    Quorum quorum = new Quorum(3, 1);
    quorum.followers.get(0).succession.suspect();
    quorum.run();
    assertEquals(2, quorum.questions);
  }

  @Test
  void aLeaderThatEndsWhileItsAnswerIsOnTheWayIsMissed() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Quorum quorum = new Quorum(3, seed);
      quorum.followers.forEach(each -> each.succession.suspect());
      quorum.followers.forEach(Follower::loseLeader);
      quorum.run();
      assertEquals(1, quorum.stood.size(), "seed " + seed);
    }
  }

  private static final class Quorum {
    final List<Follower> followers = new ArrayList<>();
    final List<Follower> stood = new ArrayList<>();
    final List<RaftPeer> peers;
    final SimScheduler scheduler;
    final SplittableRandom random;
    int questions;

    Quorum(int size, long seed) {
      scheduler = new SimScheduler(seed);
      random = new SplittableRandom(seed);
      peers =
          IntStream.range(0, size)
              .mapToObj(i -> RaftPeer.newBuilder().setId("m" + i).setAddress("h:" + i).build())
              .toList();
      peers.subList(1, size).forEach(each -> followers.add(new Follower(this, each)));
    }

    void soon(Runnable event) {
      scheduler.after(random.nextLong(DELAY_NANOS_MAX), event);
    }

    /** Until nothing is left to happen. */
    void run() {
      while (scheduler.step()) {
        assertTrue(questions < 100_000, "they ask without end");
      }
    }
  }

  private static final class Follower implements FastFailover.LocalNode, PeerCalls {
    final Quorum quorum;
    final RaftPeer self;
    final FastFailover succession;
    final long lastIndex;
    long term = TERM;

    /** Null while the leader answers it. */
    @Nullable Failure ofLeader;

    Follower(Quorum quorum, RaftPeer self) {
      this.quorum = quorum;
      this.self = self;
      lastIndex = quorum.random.nextInt(3);
      SimHost host = new SimHost(quorum.scheduler, new FailOnFault());
      succession = new FastFailover(this, host.clock(), host.newLoop("log"), Duration.ofSeconds(1));
      succession.attach(this);
    }

    void loseLeader() {
      quorum.soon(
          () -> {
            ofLeader = Failure.UNREACHABLE;
            succession.suspect();
          });
    }

    @Override
    public @Nullable Following following() {
      VoterSet voters = new VoterSet(quorum.peers, List.of());
      return term == TERM
          ? new Following(self.getId(), quorum.peers.get(0).getId(), term, lastIndex, voters)
          : null;
    }

    @Override
    public void startElection(Following following) {
      if (term == following.term()) {
        quorum.stood.add(this);
        term++;
        quorum.followers.forEach(each -> quorum.soon(() -> each.term = TERM + 1));
      }
    }

    @Override
    public void ask(
        NodeId node, String address, Consumer<PeerStatus> answer, Consumer<Failure> silence) {
      quorum.questions++;
      int number = Integer.parseInt(node.value().substring(1));
      quorum.soon(
          () -> {
            Failure why = number == 0 ? ofLeader : null;
            PeerStatus said =
                number == 0
                    ? PeerStatus.ofTerm(TERM)
                    : quorum.followers.get(number - 1).peerStatus();
            quorum.soon(why == null ? () -> answer.accept(said) : () -> silence.accept(why));
          });
    }

    PeerStatus peerStatus() {
      return succession.peerStatus(term);
    }
  }
}
