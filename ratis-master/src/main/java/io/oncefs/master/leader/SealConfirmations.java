package io.oncefs.master.leader;

import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.SealConfirmation;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects seal confirmations from replicas, and logs many in one entry. Losing one is harmless,
 * because the replica confirms again.
 */
final class SealConfirmations {
  private static final int BATCH_MAX = 1_000;
  private static final int PENDING_MAX = 100_000;

  private final Proposer proposer;
  private final Set<SealConfirmation> pending = new LinkedHashSet<>();
  private boolean inFlight;

  SealConfirmations(Proposer proposer) {
    this.proposer = proposer;
  }

  void add(SealConfirmation confirmation) {
    if (pending.size() < PENDING_MAX) {
      pending.add(confirmation);
    }
  }

  /** Logs a batch, unless one is already in flight. */
  void flush() {
    if (inFlight || pending.isEmpty() || !proposer.isLeader()) {
      return;
    }
    List<SealConfirmation> batch = pending.stream().limit(BATCH_MAX).toList();
    inFlight = true;
    proposer.propose(
        new Command.ConfirmSeals(batch),
        answer -> {
          inFlight = false;
          if (answer instanceof ProposalResult.Applied) {
            batch.forEach(pending::remove);
          }
        });
  }

  void end() {
    pending.clear();
  }
}
