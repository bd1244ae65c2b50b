package io.oncefs.client.session.write;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.runtime.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** Completes a flush when all earlier appends have their outcomes. Used on the event loop. */
final class FlushTracker {
  private final EventLoop loop;

  /** The appends in order. Completed ones are dropped from the front. */
  private final Deque<Pending> pending = new ArrayDeque<>();

  /** An append without its bytes, so that they can be collected once it has an outcome. */
  private record Pending(long sequence, CompletableFuture<?> outcome) {}

  FlushTracker(EventLoop loop) {
    this.loop = loop;
  }

  /** Tracks an append, whose outcome completes on the loop. */
  void add(AppendTicket append) {
    dropDone();
    pending.add(new Pending(append.sequence(), append.outcome()));
  }

  /**
   * Returns a future that completes when all tracked appends have their outcomes, and their
   * callbacks have run.
   */
  CompletableFuture<Void> flush() {
    dropDone();
    CompletableFuture<Void> flushed = new CompletableFuture<>();
    CompletableFuture<?>[] outcomes =
        pending.stream().map(Pending::outcome).toArray(CompletableFuture<?>[]::new);
    // Completes in a later task, because other callbacks of the same outcome may not have run yet.
    CompletableFuture<Void> unused =
        CompletableFuture.allOf(outcomes)
            .whenComplete((value, thrown) -> loop.execute(() -> flushed.complete(null)));
    return flushed;
  }

  /**
   * Fails the appends that still have no outcome, so that no caller waits forever.
   *
   * @param failureOf gives the failure for a requested sequence
   */
  void end(LongFunction<Failure> failureOf) {
    for (Pending each : List.copyOf(pending)) {
      each.outcome().completeExceptionally(new OperationFailed(failureOf.apply(each.sequence())));
    }
  }

  private void dropDone() {
    while (!pending.isEmpty() && pending.peek().outcome().isDone()) {
      pending.remove();
    }
  }
}
