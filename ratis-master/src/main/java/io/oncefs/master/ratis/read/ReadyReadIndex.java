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
   * Fails if the node is not ready.
   *
   * @param index what asks Ratis
   */
  static <T> CompletableFuture<T> ask(
      LeaderReads.Reign reign, Supplier<CompletableFuture<T>> index) {
    long term = reign.term();
    if (!reign.isReady()) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("this master is not ready to lead yet"));
    }
    return index.get().thenCompose(given -> of(reign, term, given));
  }

  private static <T> CompletableFuture<T> of(LeaderReads.Reign reign, long term, T given) {
    return reign.term() == term
        ? CompletableFuture.completedFuture(given)
        : CompletableFuture.failedFuture(
            new IllegalStateException("this master lost leadership during the read"));
  }
}
