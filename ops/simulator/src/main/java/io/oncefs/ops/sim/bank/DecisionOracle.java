package io.oncefs.ops.sim.bank;

import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.Outcome;
import io.oncefs.master.model.command.RoundMember;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.protocol.FileChange.Concat;
import io.oncefs.protocol.FileChange.Truncate;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.TransactionChange.AddTransactionParts;
import io.oncefs.protocol.TransactionChange.CommitTransaction;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.State;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Follows the masters' log, and checks each decision against what was logged before it. */
final class DecisionOracle {

  private final BankWorkload bank;
  private final Map<Long, State> decisions = new HashMap<>();

  /** The undecided transactions that have a part for the journal. */
  private final Set<Long> inJournal = new HashSet<>();

  /**
   * The transactions in {@link #inJournal} whose journal has since been deleted, finished or
   * truncated.
   */
  private final Set<Long> overtaken = new HashSet<>();

  /** Truncating an empty journal changes nothing. */
  private boolean journalHasBytes;

  DecisionOracle(BankWorkload bank) {
    this.bank = bank;
  }

  /** Notes a status from the log or from any reply. A transaction has one decision. */
  void onReported(TransactionStatus status) {
    if (status.id() != 0 && status.state().isDecided()) {
      State first = decisions.computeIfAbsent(status.id(), id -> status.state());
      bank.require(first == status.state(), status, "was decided before as", first);
    }
  }

  void logged(Command command, Outcome outcome) {
    if (command instanceof Command.CommitRound round
        && outcome.result() instanceof Result.Cleared) {
      for (RoundMember each : round.members()) {
        State first = decisions.putIfAbsent(each.transaction(), State.COMMITTED);
        bank.require(first == null, each, "was decided before as", first);
        journalHasBytes |= each.parts().size() > 2;
      }
    }
    if (!(command instanceof Command.Change logged) || outcome.repeated()) {
      return;
    }
    MasterRequest.Change change = logged.change();
    Result result = outcome.result();
    if (result instanceof Result.Transaction step) {
      TransactionStatus status = step.status();
      onReported(status);
      if (change instanceof AddTransactionParts && status.parts().size() > 2) {
        inJournal.add(status.id());
      } else if (step.changed() && status.state() == State.COMMITTED) {
        journalHasBytes |= status.parts().size() > 2;
        bank.require(
            !overtaken.contains(status.id()), status, "was committed after its journal changed");
      }
    } else if (result instanceof Result.Refused refused) {
      if (change instanceof CommitTransaction commit) {
        bank.saw(probe(commit, refused));
      }
    } else if (!(result instanceof Result.Blocked)
        && ((change instanceof Truncate && journalHasBytes)
            || change instanceof Concat
            || change instanceof MasterRequest.Delete)) {
      overtaken.addAll(inJournal);
      inJournal.clear();
      journalHasBytes = false;
    }
  }

  private CoverageProbe probe(CommitTransaction commit, Result.Refused refused) {
    if (overtaken.contains(commit.transaction())) {
      return CoverageProbe.TRANSFER_OVERTAKEN;
    }
    bank.require(
        refused.code() == Code.INVALID || refused.message().contains("is prepared"),
        commit,
        "was refused without a reason:",
        refused);
    return refused.code() == Code.INVALID
        ? CoverageProbe.TRANSFER_INCOMPLETE
        : CoverageProbe.TRANSFER_OUT_OF_ORDER;
  }
}
