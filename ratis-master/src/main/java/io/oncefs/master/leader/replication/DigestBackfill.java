package io.oncefs.master.leader.replication;

import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ReplicaDigests;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.command.Command;
import io.oncefs.protocol.cluster.FeatureLevel;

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
    if (!inFlight && proposer.isLeader() && views.read(DigestBackfill::isDue)) {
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

  private static boolean isDue(RowSource rows) {
    return !ReplicaDigests.areComplete(rows) && Counters.level(rows).includes(FeatureLevel.V9);
  }
}
