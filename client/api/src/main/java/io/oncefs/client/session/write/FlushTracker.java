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

  /** In the order they were asked for; those at the front that are done are let go. */
  private final Deque<Open> open = new ArrayDeque<>();

  /** Without the bytes: those are no longer wanted once there is an outcome. */
  private record Open(long sequence, CompletableFuture<?> outcome) {}

  FlushTracker(EventLoop loop) {
    this.loop = loop;
  }

  /** One more append; its outcome completes on the loop. */
  void add(AppendTicket append) {
    dropDone();
    open.add(new Open(append.sequence(), append.outcome()));
  }

  /** Done when all that was added has its outcome, and whoever hangs on the outcomes has heard. */
  CompletableFuture<Void> flush() {
    dropDone();
    CompletableFuture<Void> flushed = new CompletableFuture<>();
    CompletableFuture<?>[] outcomes =
        open.stream().map(Open::outcome).toArray(CompletableFuture<?>[]::new);
    // Later: others that hang on the same outcome may not have been told yet.
    CompletableFuture<Void> unused =
        CompletableFuture.allOf(outcomes)
            .whenComplete((value, thrown) -> loop.execute(() -> flushed.complete(null)));
    return flushed;
  }

  /**
   * Fails what has no outcome even now: nobody is to wait for ever.
   *
   * @param failureOf by the seq that was asked for
   */
  void end(LongFunction<Failure> failureOf) {
    for (Open each : List.copyOf(open)) {
      each.outcome().completeExceptionally(new OperationFailed(failureOf.apply(each.sequence())));
    }
  }

  private void dropDone() {
    while (!open.isEmpty() && open.peek().outcome().isDone()) {
      open.remove();
    }
  }
}
