package io.oncefs.master.core.transactions;

import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.CommitRun;
import io.oncefs.master.model.row.TransactionRow;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.Part;
import io.oncefs.protocol.TransactionStatus.State;
import io.oncefs.protocol.cluster.FeatureLevel;
import java.util.List;

/** Answers the begin of a sequence that is not above the last committed one of its name. */
final class Repeats {
  private final RowSource rows;
  private final TransactionIndex index;
  private final CommitHistory history;

  Repeats(RowSource rows) {
    this.rows = rows;
    this.index = new TransactionIndex(rows);
    this.history = new CommitHistory(rows);
  }

  /**
   * Returns the earlier commit, or the refusal if it is not known to have happened. The client
   * compares the commit's files with its own.
   */
  Result answer(TransactionRow last, long sequence) {
    String name = last.status().name();
    boolean isLast = sequence == last.status().sequence();
    if (index.wasAborted(name, sequence)) {
      return refusal(
          last,
          sequence,
          "was aborted, and cannot run again because "
              + last.status().sequence()
              + " is committed; append its data under a new sequence");
    }
    boolean hasHistory = Counters.level(rows).includes(FeatureLevel.V12);
    CommitRun run = hasHistory ? history.find(name, sequence) : null;
    if (run == null ? index.isUnknown(name, sequence) : history.mayLackBytes(run)) {
      return refusal(
          last,
          sequence,
          "was decided before a failover, and this cluster does not know whether it was"
              + " committed; look for its data before you append it under a new sequence");
    } else if (run == null && hasHistory && !isLast) {
      return refusal(
          last,
          sequence,
          "was never committed, or is no longer remembered, and cannot run because "
              + last.status().sequence()
              + " is committed; continue after that sequence, or use another name");
    }
    TransactionStatus commit =
        isLast
            ? last.status()
            : new TransactionStatus(0, name, sequence, State.COMMITTED, 0, 0, List.of());
    if (run != null && commit.parts().isEmpty()) {
      commit =
          commit.with(State.COMMITTED, history.filesOf(run).stream().map(Part::outline).toList());
    }
    return new Result.Transaction(index.status(new TransactionRow(commit, 0, 0)), false);
  }

  private static Refused refusal(TransactionRow last, long sequence, String reason) {
    return new Refused(
        Code.PRECONDITION_FAILED,
        "sequence " + sequence + " of " + last.status().name() + " " + reason,
        last.status().sequence());
  }
}
