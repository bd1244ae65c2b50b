package io.oncefs.master.core.transactions;

import io.oncefs.protocol.TransactionStatus;
import java.util.Map;

/**
 * The transactions of a cluster in numbers.
 *
 * @param oldestAgeMillis the age of the oldest undecided transaction; 0 if there is none
 * @param stuck prepared transactions that have waited for an hour, or for half their timeout
 * @param firstStuck the id of the one that got stuck first; 0 if there is none
 * @param stagedBytes what undecided transactions hold, with open chunks at their capacity
 * @param outcomes how many were ever decided in each way
 */
public record TransactionSummary(
    long undecided,
    long oldestAgeMillis,
    long stuck,
    long firstStuck,
    long stagedBytes,
    Map<TransactionStatus.State, Long> outcomes) {

  public static final TransactionSummary NONE = new TransactionSummary(0, 0, 0, 0, 0, Map.of());

  public TransactionSummary {
    outcomes = Map.copyOf(outcomes);
  }
}
