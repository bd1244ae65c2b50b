package io.oncefs.master.ratis.read;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Gets a valid read index from Ratis on the leader. Ratis first records the commit index, and then
 * checks whether an entry of the current term is committed. If that entry commits in between, Ratis
 * returns the earlier index, which may miss entries that a previous leader acknowledged (Raft
 * paper, section 8). So Ratis is asked only once the node is ready to lead, and the result is used
 * only if the node still leads in the same term.
 */
final class ReadyReadIndex {
  private ReadyReadIndex() {}

  /**
   * Returns the read index, or fails if the node is not ready to lead.
   *
   * @param index asks Ratis for the index
   */
  static <T> CompletableFuture<T> ask(
      LeaderReads.Leadership leadership, Supplier<CompletableFuture<T>> index) {
    long term = leadership.term();
    if (!leadership.isReady()) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("this master is not ready to lead yet"));
    }
    return index.get().thenCompose(result -> ifStillInTerm(leadership, term, result));
  }

  private static <T> CompletableFuture<T> ifStillInTerm(
      LeaderReads.Leadership leadership, long term, T result) {
    return leadership.term() == term
        ? CompletableFuture.completedFuture(result)
        : CompletableFuture.failedFuture(
            new IllegalStateException("this master lost leadership during the read"));
  }
}
