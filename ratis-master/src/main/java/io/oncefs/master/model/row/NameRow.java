package io.oncefs.master.model.row;

import org.jspecify.annotations.Nullable;

/**
 * What a transaction name has committed.
 *
 * @param run the run that ends with the last commit; null if none was recorded
 * @param earlierRuns how many runs have ended before it
 */
public record NameRow(TransactionRow lastCommit, @Nullable CommitRun run, long earlierRuns) {
  public long sequence() {
    return lastCommit.status().sequence();
  }
}
