package io.oncefs.client.session.common;

import io.oncefs.client.core.Failure;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Tracks the futures that callers wait for, and fails them when the client closes. Thread-safe. */
public final class PendingOperations {
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, CompletableFuture<?>> waiting = new ConcurrentSkipListMap<>();
  private volatile @Nullable Failure ended;

  public void add(CompletableFuture<?> outcome) {
    long number = numbers.incrementAndGet();
    waiting.put(number, outcome);
    CompletableFuture<?> unused = outcome.whenComplete((value, failed) -> waiting.remove(number));
    Failure failure = ended;
    if (failure != null) {
      outcome.completeExceptionally(new OperationFailed(failure));
    }
  }

  /** Fails all pending futures, and all that are added later. */
  public void end(Failure failure) {
    ended = failure;
    for (CompletableFuture<?> each : List.copyOf(waiting.values())) {
      each.completeExceptionally(new OperationFailed(failure));
    }
  }
}
