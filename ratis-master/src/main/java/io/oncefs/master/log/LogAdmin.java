package io.oncefs.master.log;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Provides the operator's actions on one node's log. Futures fail with a {@link LogException}. */
public interface LogAdmin {
  /**
   * Transfers leadership to another voter, and completes when that voter leads. Must be called on
   * the leader.
   */
  CompletableFuture<Void> transferLeadership(NodeId target);

  /** Gives up leadership, which causes an election. Must be called on the leader. */
  CompletableFuture<Void> stepDown();

  /** Takes a snapshot on this node now and completes with its log index. */
  CompletableFuture<Long> triggerSnapshot();

  /**
   * Adds one voter, removes one, or replaces one by a new voter at the same address. Must be called
   * on the leader. A joining master gets no vote until it has caught up. Completes when majorities
   * of both the old and the new voters have committed the change. Repeating a completed change does
   * nothing, and repeating one in progress waits for its outcome.
   *
   * <p>Fails with {@link LogUnavailable} if the joining master does not catch up, with {@link
   * VotersRefused} if no voter would remain or more than one would change, and with {@link
   * VotersChanging} during another change. The voters are then unchanged.
   */
  CompletableFuture<Void> changeVoters(Set<NodeId> leaving, List<Voter> joining);
}
