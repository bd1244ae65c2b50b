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
  private final ReadIndexCheck readIndexCheck;
  private final ReadRounds rounds;
  private final AtomicReference<@Nullable Started> started = new AtomicReference<>();

  private record Started(RaftServer.Division division, LeaderReads.Leadership leadership) {}

  public CheckedReads(ReadIndexCheck readIndexCheck) {
    this.readIndexCheck = readIndexCheck;
    this.rounds = new ReadRounds(this::runCheck);
  }

  public ReadIndexCheck readIndexCheck() {
    return readIndexCheck;
  }

  void attach(RaftServer.Division division, LeaderReads.Leadership leadership) {
    started.set(new Started(division, leadership));
  }

  /** Completes when leadership is confirmed, and fails if this node does not lead. */
  public CompletableFuture<Void> confirmLeadership() {
    return rounds.join();
  }

  /**
   * Gets a read index from Ratis if this node is ready to lead. Call it after leadership is
   * confirmed.
   */
  public <T> CompletableFuture<T> readyIndex(Supplier<CompletableFuture<T>> index) {
    Started attached = started.get();
    return attached == null ? notStarted() : ReadyReadIndex.ask(attached.leadership(), index);
  }

  void end(Throwable reason) {
    rounds.end(reason);
  }

  private CompletableFuture<Void> runCheck() {
    Started attached = started.get();
    return attached == null ? notStarted() : readIndexCheck.begin(attached.division());
  }

  private static <T> CompletableFuture<T> notStarted() {
    return CompletableFuture.failedFuture(new IOException("not started"));
  }
}
