package io.oncefs.ops.sim.bank;

import io.oncefs.common.FileId;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.Outcome;
import io.oncefs.master.model.command.RoundMember;
import io.oncefs.ops.sim.actor.CommitObstacles;
import io.oncefs.ops.sim.actor.LostAndFound;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.ops.sim.coverage.Excuse;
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
  private final SimCluster site;
  private final Map<Long, State> decisions = new HashMap<>();

  /** The undecided transactions that have a part for the journal. */
  private final Set<Long> inJournal = new HashSet<>();

  /**
   * The transactions in {@link #inJournal} whose journal has since been deleted, finished or
   * truncated.
   */
  private final Set<Long> overtaken = new HashSet<>();

  /** The decisions of the masters that a restore has replaced. */
  private final Map<Long, State> formerDecisions = new HashMap<>();

  private final Set<Long> begun = new HashSet<>();

  /** The transactions whose beginning a restore took back. */
  private final Set<Long> forgotten = new HashSet<>();

  private boolean restored;

  DecisionOracle(BankWorkload bank, SimCluster site) {
    this.bank = bank;
    this.site = site;
  }

  /** Returns the action that takes the oracle back to its present state. */
  Runnable backUp() {
    Set<Long> decided = Set.copyOf(decisions.keySet());
    Set<Long> wereInJournal = Set.copyOf(inJournal);
    Set<Long> wereOvertaken = Set.copyOf(overtaken);
    boolean hadBytes = bank.journalHasBytes;
    Set<Long> known = Set.copyOf(begun);
    return () -> {
      restored = true;
      forgotten.addAll(begun);
      forgotten.removeAll(known);
      formerDecisions.putAll(decisions);
      decisions.keySet().retainAll(decided);
      inJournal.clear();
      inJournal.addAll(wereInJournal);
      overtaken.retainAll(wereOvertaken);
      bank.journalHasBytes = hadBytes;
    };
  }

  /**
   * Notes a status from the log or from any reply. A transaction has one decision.
   *
   * @param beforeRestore whether the lost masters may have answered, with their decision
   */
  void onReported(TransactionStatus status, boolean beforeRestore) {
    if (beforeRestore && formerDecisions.get(status.id()) == status.state()) {
      return;
    }
    if (status.id() != 0 && status.state().isDecided()) {
      State first = decisions.computeIfAbsent(status.id(), id -> status.state());
      bank.require(first == status.state(), status, "was decided before as", first);
    }
  }

  void logged(Command command, Outcome outcome) {
    if (command instanceof Command.CommitRound round
        && outcome.result() instanceof Result.Cleared) {
      for (RoundMember each : round.members()) {
        // A transaction that its round begins has no earlier decision. The ledger checks its
        // sequence.
        State first =
            each.opening() != null
                ? null
                : decisions.putIfAbsent(each.transaction(), State.COMMITTED);
        bank.require(first == null, each, "was decided before as", String.valueOf(first));
        bank.journalHasBytes |= each.parts().size() > 2;
      }
    }
    if (!(command instanceof Command.Change logged) || outcome.repeated()) {
      return;
    }
    MasterRequest.Change change = logged.change();
    Result result = outcome.result();
    if (result instanceof Result.Transaction step) {
      TransactionStatus status = step.status();
      begun.add(status.id());
      onReported(status, false);
      if (change instanceof AddTransactionParts && status.parts().size() > 2) {
        inJournal.add(status.id());
      } else if (step.changed() && status.state() == State.COMMITTED) {
        bank.journalHasBytes |= status.parts().size() > 2;
        bank.require(
            !overtaken.contains(status.id()), status, "was committed after its journal changed");
      }
    } else if (result instanceof Result.Refused refused) {
      if (change instanceof CommitTransaction commit && !excuseDisruption(commit, refused)) {
        bank.saw(probe(commit, refused));
      }
    } else if (!(result instanceof Result.Blocked)
        && ((change instanceof Truncate && bank.journalHasBytes)
            || change instanceof Concat
            || change instanceof MasterRequest.Delete)) {
      overtaken.addAll(inJournal);
      inJournal.clear();
      bank.journalHasBytes = false;
    }
  }

  /**
   * A switchover and a salvage hold commits back. A restore also cuts files, and forgets
   * transactions.
   */
  private boolean excuseDisruption(CommitTransaction commit, Result.Refused refused) {
    boolean bySwitchover = refused.code() == Code.READ_ONLY && bank.switches();
    boolean byRestore =
        (refused.code() == Code.UNAVAILABLE && restored)
            || CommitObstacles.truncatedTarget(site, commit.transaction(), refused)
                .filter(this::isCutByRestore)
                .isPresent()
            || (refused.code() == Code.NOT_FOUND && forgotten.contains(commit.transaction()));
    return bank.checks().excuseIf(bySwitchover, Excuse.REFUSED_BY_SWITCHOVER)
        || bank.checks().excuseIf(byRestore, Excuse.FAILED_BY_RESTORE);
  }

  /** A salvage cuts off an undecided commit even if the restore has lost no log entry. */
  private boolean isCutByRestore(FileId target) {
    return bank.cluster.rollback.hasHappened()
        || (restored && LostAndFound.hasCutOf(bank.cluster, target));
  }

  private CoverageProbe probe(CommitTransaction commit, Result.Refused refused) {
    if (overtaken.contains(commit.transaction())) {
      return CoverageProbe.TRANSFER_OVERTAKEN;
    }
    bank.require(
        refused.code() == Code.INVALID
            || CommitObstacles.isOutOfOrder(site, commit.transaction(), refused),
        commit,
        "was refused without a reason:",
        refused);
    return refused.code() == Code.INVALID
        ? CoverageProbe.TRANSFER_INCOMPLETE
        : CoverageProbe.TRANSFER_OUT_OF_ORDER;
  }
}
