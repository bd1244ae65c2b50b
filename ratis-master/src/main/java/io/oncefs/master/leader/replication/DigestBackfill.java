package io.oncefs.master.leader.replication;

import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ReplicaDigests;
import io.oncefs.master.model.command.Command;

/** Completes the digests of a cluster that had many chunks when it reached feature level 9. */
final class DigestBackfill {
  private final Proposer proposer;
  private final TableViews views;
  private boolean inFlight;

  DigestBackfill(Proposer proposer, TableViews views) {
    this.proposer = proposer;
    this.views = views;
  }

  /** Proposes one step after the other while any is left. */
  void tick() {
    if (!inFlight && proposer.isLeader() && !views.read(ReplicaDigests::areComplete)) {
      inFlight = true;
      proposer.propose(
          new Command.ExtendDigests(ReplicaDigests.STEP_ROWS),
          answer -> {
            inFlight = false;
            if (answer instanceof ProposalResult.Applied) {
              tick();
            }
          });
    }
  }
}
