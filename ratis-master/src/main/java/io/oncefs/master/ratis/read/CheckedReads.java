package io.oncefs.master.ratis.read;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the checks that a leader must pass before it gives out a read index. It confirms its
 * leadership, once for all reads that are waiting together, and checks that it is ready to lead.
 */
public final class CheckedReads {
  private final ReadIndexCheck proof;
  private final ReadRounds rounds;
  private final AtomicReference<@Nullable Started> started = new AtomicReference<>();

  private record Started(RaftServer.Division division, LeaderReads.Reign reign) {}

  public CheckedReads(ReadIndexCheck proof) {
    this.proof = proof;
    this.rounds = new ReadRounds(this::prove);
  }

  public ReadIndexCheck proof() {
    return proof;
  }

  void use(RaftServer.Division division, LeaderReads.Reign reign) {
    started.set(new Started(division, reign));
  }

  /** Fails if this node does not lead. */
  public CompletableFuture<Void> whenProven() {
    return rounds.join();
  }

  /** What Ratis gives as a read index here; to be asked for after the proof. */
  public <T> CompletableFuture<T> readyIndex(Supplier<CompletableFuture<T>> index) {
    Started known = started.get();
    return known == null ? notStarted() : ReadyReadIndex.ask(known.reign(), index);
  }

  void end(Throwable reason) {
    rounds.end(reason);
  }

  private CompletableFuture<Void> prove() {
    Started known = started.get();
    return known == null ? notStarted() : proof.begin(known.division());
  }

  private static <T> CompletableFuture<T> notStarted() {
    return CompletableFuture.failedFuture(new IOException("not started"));
  }
}
