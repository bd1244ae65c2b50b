package io.oncefs.master.ratis;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * How a follower takes entries, so that two rules of Raft hold however slow its disk is (Ongaro and
 * Ousterhout, "In search of an understandable consensus algorithm", section 5.4.1 and figure 2).
 * Ratis 3.3.0 can be set to keep either one, but not both (decision 35).
 *
 * <ul>
 *   <li>An entry that was accepted in some term is in the log before a vote of a later one is
 *       given: else a leader is elected without it, while the former one counts it as committed.
 *   <li>An entry is acknowledged when it is synced, also if it is sent a second time and Ratis
 *       finds it in the log's memory.
 * </ul>
 */
final class Intake {
  /** A call of Ratis' server. */
  interface Call<T> {
    T run() throws IOException;
  }

  /**
   * Done when all entries so far are synced or refused. What fails to be written ends the master
   * before its future hears of it.
   */
  private CompletableFuture<?> settled = CompletableFuture.completedFuture(null);

  /**
   * Takes entries; what is returned completes as their reply does, and not before earlier ones.
   *
   * @param append has them in the log's memory when it returns
   */
  synchronized <R> CompletableFuture<R> take(Call<CompletableFuture<R>> append) throws IOException {
    CompletableFuture<R> reply = append.run();
    CompletableFuture<R> inOrder = settled.thenCompose(before -> reply);
    settled = inOrder.handle((given, failure) -> true);
    return inOrder;
  }

  /** Votes, or stands for election, while no entry is between its acceptance and the log. */
  synchronized <T> T betweenEntries(Call<T> election) throws IOException {
    return election.run();
  }
}
