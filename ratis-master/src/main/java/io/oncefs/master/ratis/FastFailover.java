package io.oncefs.master.ratis;

import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.PeerCalls;
import io.oncefs.master.log.PeerCalls.Silence;
import io.oncefs.master.log.PeerStatus;
import io.oncefs.master.ratis.membership.VoterSet;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a leader whose process has exited immediately, instead of after one or two election
 * timeouts of silence.
 *
 * <p>When a connection to its Raft port closes, a follower asks the other voters for their status.
 * If nothing listens at the leader's address, the follower is an <i>orphan</i>, and says so when
 * asked. Once a majority are orphans, the one with the longest log starts an election. That
 * majority serves as the pre-vote (Ongaro, "Consensus: Bridging Theory and Practice", section 9.6),
 * so a single partitioned follower cannot depose a leader.
 *
 * <p>This class affects only the failover time. Raft is safe whenever an election starts, and its
 * timeouts still apply: they replace a paused or partitioned leader, and recover from an election
 * that fails here.
 */
final class FastFailover {
  /** Between two rounds of questions: the others miss the leader at about the same time. */
  static final long PAUSE_NANOS = 5_000_000L;

  private static final Comparator<Map.Entry<RaftPeerId, Long>> BY_LENGTH_OF_LOG =
      Map.Entry.<RaftPeerId, Long>comparingByValue()
          .thenComparing(orphan -> orphan.getKey().toString());

  /** This node's place in the log; both calls may wait for it. */
  interface Seat {
    /** Null unless it follows a leader and could stand for election. */
    @Nullable Following following();

    /** Stands for election, unless it has heard of a later term meanwhile. */
    void stand(Following following);
  }

  /**
   * A follower at one moment.
   *
   * @param lastIndex of its log; that entry is of this term
   */
  record Following(
      RaftPeerId self, RaftPeerId leader, long term, long lastIndex, VoterSet voters) {}

  private final PeerCalls calls;
  private final Clock clock;
  private final EventLoop loop;
  private final long patienceNanos;
  private final AtomicReference<@Nullable Seat> seat = new AtomicReference<>();
  private volatile @Nullable Following orphan;

  /** What follows is known to the loop alone. */
  private boolean asking;

  private boolean suspectedAnew;
  private long untilNanos;

  /**
   * @param patience for how long after a connection has ended the others are asked
   */
  FastFailover(PeerCalls calls, Clock clock, EventLoop loop, Duration patience) {
    this.calls = calls;
    this.clock = clock;
    this.loop = loop;
    this.patienceNanos = patience.toNanos();
  }

  /** Until then it does nothing. */
  void use(Seat taken) {
    seat.set(taken);
  }

  /** How this node stands, which is in that term; at once, on any thread. */
  PeerStatus standing(long term) {
    Following known = orphan;
    return known != null && known.term() == term
        ? new PeerStatus(term, known.lastIndex())
        : PeerStatus.in(term);
  }

  /** A connection has ended that may have been the leader's; on any thread. */
  void suspect() {
    loop.execute(
        () -> {
          untilNanos = clock.nanos() + patienceNanos;
          suspectedAnew = true;
          if (!asking) {
            ask();
          }
        });
  }

  private void ask() {
    Seat taken = seat.get();
    Following following = taken == null ? null : taken.following();
    if (taken == null || following == null || clock.nanos() - untilNanos >= 0) {
      rest();
      return;
    }
    asking = true;
    suspectedAnew = false;
    new Round(taken, following).ask();
  }

  private void rest() {
    asking = false;
    orphan = null;
  }

  /** One question to each of the other voters. */
  private final class Round {
    private final Seat seat;
    private final Following following;

    /** With the last index of each. */
    private final Map<RaftPeerId, Long> orphans = new HashMap<>();

    /** The leader is there, or somebody is in a later term already. */
    private boolean settled;

    private int awaited;

    Round(Seat seat, Following following) {
      this.seat = seat;
      this.following = following;
    }

    void ask() {
      Collection<RaftPeer> others = following.voters().others(following.self());
      awaited = others.size();
      for (RaftPeer each : others) {
        calls.ask(
            new NodeId(each.getId().toString()),
            each.getAddress(),
            standing -> loop.execute(() -> heard(each.getId(), standing)),
            silence -> loop.execute(() -> missed(each.getId(), silence)));
      }
      judgeIfComplete();
    }

    private void heard(RaftPeerId voter, PeerStatus standing) {
      if (voter.equals(following.leader()) || standing.term() > following.term()) {
        settled = true;
      } else if (standing.term() == following.term() && standing.isOrphaned()) {
        orphans.put(voter, standing.orphanedAt());
      }
      awaited--;
      judgeIfComplete();
    }

    private void missed(RaftPeerId voter, Silence silence) {
      if (voter.equals(following.leader()) && silence == Silence.GONE) {
        orphan = following;
        orphans.put(following.self(), following.lastIndex());
      }
      awaited--;
      judgeIfComplete();
    }

    private void judgeIfComplete() {
      if (awaited > 0) {
        return;
      }
      if (settled && !suspectedAnew) {
        rest();
      } else if (!settled && isHeir()) {
        seat.stand(following);
        rest();
      } else {
        loop.after(PAUSE_NANOS, FastFailover.this::ask);
      }
    }

    private boolean isHeir() {
      return following.voters().isMajority(orphans.keySet())
          && orphans.entrySet().stream()
              .max(BY_LENGTH_OF_LOG)
              .filter(first -> first.getKey().equals(following.self()))
              .isPresent();
    }
  }
}
