package io.oncefs.ops.http.health;

import io.oncefs.master.core.transactions.TransactionSummary;
import io.oncefs.ops.text.Counted;
import java.util.List;

/** Reports prepared transactions that have waited too long for their decision. */
final class TransactionProblems {

  private TransactionProblems() {}

  static List<Problem> of(TransactionSummary summary) {
    if (summary.stuck() == 0) {
      return List.of();
    }
    long id = summary.firstStuck();
    return List.of(
        new Problem(
            "TRANSACTION_STUCK",
            summary.stuck(),
            Problem.DEGRADED,
            Counted.of(summary.stuck(), "prepared transaction")
                + " had no decision for an hour, or for half the timeout; the first is "
                + id,
            "restart its coordinator, or decide it: oncefs txn commit "
                + id
                + ", or oncefs txn abort "
                + id));
  }
}
