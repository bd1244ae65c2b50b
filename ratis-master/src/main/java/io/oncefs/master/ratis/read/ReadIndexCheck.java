package io.oncefs.master.ratis.read;

import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.PeerCalls;
import io.oncefs.master.ratis.membership.VoterSet;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Confirms leadership for a ReadIndex read: no later leader had been elected when the check was
 * requested. After that instant, a majority of the voters, including this node, must report that
 * they are in no later term. A later leader needs a majority of votes, and so the vote of one of
 * those voters, which raises its term before it votes.
 *
 * <p>Ratis' own linearizable read does not prove this. It asks the majority only once per commit
 * index and reuses the answer for all later reads, so a partitioned leader keeps serving stale
 * reads. It also lets a read share a round that began before the read. Ratis' check is therefore
 * disabled, and every read index from Ratis passes through this class first. The check uses its own
 * request instead of Ratis heartbeats, which cost a read 18 thread handoffs on the leader and 5 on
 * each follower.
 *
 * <p>Only as many voters as needed are asked, starting with those that replied most recently. The
 * rest are asked as soon as one of them cannot confirm, or has been silent for {@link
 * #PATIENCE_NANOS}. The choice does not affect safety: any majority is enough, and a reply counts
 * only for the check that requested it.
 *
 * <p>Only one check may run at a time, which {@link ReadRounds} ensures.
 */
public final class ReadIndexCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ReadIndexCheck.class);

  /** Until the others are asked too; at most twice that. */
  static final long PATIENCE_NANOS = 5_000_000L;

  private static final long ASK_AGAIN_NANOS = 20_000_000L;

  private final PeerCalls calls;
  private final Clock clock;
  private final EventLoop loop;
  private final long deadlineAfterNanos;

  /** All of what follows is guarded by this. */
  private final PeerRanking promptness = new PeerRanking();

  private @Nullable Proof open;
  private @Nullable Proof openAtLastLook;
  private boolean begunSinceLook;
  private boolean looking;

  /** One proof; guarded by the one that makes it. */
  private static final class Proof {
    final CompletableFuture<Void> done = new CompletableFuture<>();
    final VoterSet voters;
    final long term;
    final long deadlineNanos;
    final Set<RaftPeerId> agreed = new HashSet<>();
    final Queue<RaftPeer> unasked = new ArrayDeque<>();

    Proof(VoterSet voters, long term, long deadlineNanos) {
      this.voters = voters;
      this.term = term;
      this.deadlineNanos = deadlineNanos;
    }

    boolean isComplete() {
      return voters.isMajority(agreed);
    }

    /** Those whose agreement would complete it; from now on they have been asked. */
    List<RaftPeer> takeEnough() {
      Set<RaftPeerId> hoped = new HashSet<>(agreed);
      List<RaftPeer> taken = new ArrayList<>();
      while (!voters.isMajority(hoped) && !unasked.isEmpty()) {
        RaftPeer next = unasked.remove();
        hoped.add(next.getId());
        taken.add(next);
      }
      return taken;
    }

    List<RaftPeer> takeAll() {
      List<RaftPeer> taken = List.copyOf(unasked);
      unasked.clear();
      return taken;
    }
  }

  /**
   * @param loop where a voter that did not answer is asked again, and failures are told
   * @param deadline how long a majority may take
   */
  public ReadIndexCheck(PeerCalls calls, Clock clock, EventLoop loop, Duration deadline) {
    this.calls = calls;
    this.clock = clock;
    this.loop = loop;
    this.deadlineAfterNanos = deadline.toNanos();
  }

  /**
   * Completes when it is proven, on a network thread; fails when this node does not lead, ceases
   * to, or does not hear from a majority in time.
   */
  CompletableFuture<Void> begin(RaftServer.Division division) {
    DivisionInfo info = division.getInfo();
    return info.isLeader()
        ? begin(division.getId(), VoterSet.of(division.getRaftConf()), info.getCurrentTerm())
        : CompletableFuture.failedFuture(notLeading());
  }

  /** The same for a node that leads in that term. */
  CompletableFuture<Void> begin(RaftPeerId self, VoterSet voters, long term) {
    Proof proof = new Proof(voters, term, clock.nanos() + deadlineAfterNanos);
    proof.agreed.add(self);
    if (proof.isComplete()) {
      return CompletableFuture.completedFuture(null);
    }
    List<RaftPeer> first;
    boolean startLooking;
    synchronized (this) {
      proof.unasked.addAll(promptness.order(voters.others(self)));
      first = proof.takeEnough();
      // Before anybody can answer.
      open = proof;
      begunSinceLook = true;
      startLooking = !looking;
      looking = true;
    }
    // Before anybody is asked: without it nothing would end a proof in which asking fails.
    if (startLooking) {
      loop.after(PATIENCE_NANOS, this::look);
    }
    first.forEach(each -> ask(proof, each));
    return proof.done;
  }

  private void ask(Proof proof, RaftPeer voter) {
    try {
      calls.ask(
          new NodeId(voter.getId().toString()),
          voter.getAddress(),
          standing -> heard(proof, voter, standing.term()),
          silence -> noHelp(proof, voter));
    } catch (RuntimeException unasked) {
      LOG.warn("cannot ask {} for its term", voter, unasked);
      noHelp(proof, voter);
    }
  }

  private void heard(Proof proof, RaftPeer voter, long term) {
    if (term > proof.term) {
      // It stands for election, or another was elected: this node hears of that soon.
      noHelp(proof, voter);
      return;
    }
    synchronized (this) {
      if (open != proof) {
        return;
      }
      proof.agreed.add(voter.getId());
      promptness.noteAnswer(voter.getId());
      if (!proof.isComplete()) {
        return;
      }
      open = null;
    }
    proof.done.complete(null);
  }

  private void noHelp(Proof proof, RaftPeer voter) {
    askOthers(proof);
    if (isOpen(proof)) {
      askAgain(proof, voter);
    }
  }

  private void askOthers(Proof proof) {
    List<RaftPeer> others;
    synchronized (this) {
      others = open == proof ? proof.takeAll() : List.of();
    }
    others.forEach(each -> ask(proof, each));
  }

  /** One timer for all proofs, as long as there are any: one for each would cost more than it. */
  private void look() {
    Proof waiting;
    boolean late;
    boolean goesOn;
    synchronized (this) {
      waiting = open;
      late = waiting == openAtLastLook;
      goesOn = waiting != null || begunSinceLook;
      openAtLastLook = waiting;
      begunSinceLook = false;
      looking = goesOn;
    }
    if (waiting != null && late) {
      askOthers(waiting);
    }
    if (goesOn) {
      loop.after(PATIENCE_NANOS, this::look);
    }
  }

  private void askAgain(Proof proof, RaftPeer voter) {
    loop.after(
        ASK_AGAIN_NANOS,
        () -> {
          if (clock.nanos() - proof.deadlineNanos >= 0) {
            end(
                proof,
                new IllegalStateException(
                    "cannot confirm leadership: a majority of the masters did not report their"
                        + " term"));
          } else if (isOpen(proof)) {
            ask(proof, voter);
          }
        });
  }

  private synchronized boolean isOpen(Proof proof) {
    return open == proof;
  }

  private void end(Proof proof, IllegalStateException reason) {
    synchronized (this) {
      if (open != proof) {
        return;
      }
      open = null;
    }
    proof.done.completeExceptionally(reason);
  }

  /** This node no longer leads. Ratis says so holding locks, so it is told elsewhere. */
  public void lost() {
    loop.execute(
        () -> {
          Proof proof;
          synchronized (this) {
            proof = open;
          }
          if (proof != null) {
            end(proof, notLeading());
          }
        });
  }

  private static IllegalStateException notLeading() {
    return new IllegalStateException("this master is not the leader");
  }
}
