package io.oncefs.client;

import io.oncefs.client.flow.Callback;
import io.oncefs.client.flow.CompletionQueue;
import io.oncefs.client.flow.Interrupts;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.runtime.FaultHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Completes one appender's futures in order on dedicated threads, so a callback may block without
 * holding up the client or other appenders. Futures that a {@link Callback} started itself complete
 * separately while it runs.
 */
final class CallbackDispatcher {
  private final Slots slots;
  private final CompletionQueue completions;
  private final Executor nestedThreads;
  private final String path;
  private final FaultHandler faults;

  /**
   * Tracks each completion that waits in a nested queue, so that {@link #drained} can wait for it.
   */
  private final Map<Runnable, CompletableFuture<Boolean>> nestedCompletions =
      new ConcurrentHashMap<>();

  /**
   * @param nestedThreads complete the futures that callbacks created. All of {@code threads} may be
   *     blocked on these.
   * @param pendingMax how many futures may be undelivered at a time
   * @param path the appender's file, for messages; empty if it has no path
   */
  CallbackDispatcher(
      Executor threads, Executor nestedThreads, FaultHandler faults, int pendingMax, String path) {
    this.path = path;
    this.slots = new Slots(pendingMax);
    this.completions = new CompletionQueue(threads, faults, null);
    this.nestedThreads = nestedThreads;
    this.faults = faults;
  }

  /** Counts the futures that may still be created. */
  private static final class Slots extends Semaphore {
    private static final long serialVersionUID = 1;

    Slots(int futures) {
      super(futures);
    }

    void overdraw() {
      reducePermits(1);
    }
  }

  /**
   * Reserves a slot for one future, which the caller must pass to {@link #track} or release. A
   * callback always gets one, because only its own thread could free a slot.
   */
  boolean tryAcquire() {
    if (Callback.isRunning()) {
      slots.overdraw();
      return true;
    }
    return slots.tryAcquire();
  }

  /**
   * Reserves a slot like {@link #tryAcquire}, but waits for it. Returns false after the timeout.
   */
  boolean acquire(long waitNanos) throws InterruptedException {
    return tryAcquire()
        || Interrupts.await(() -> slots.tryAcquire(waitNanos, TimeUnit.NANOSECONDS));
  }

  void release() {
    slots.release();
  }

  /**
   * Returns the application's future for a session's future. The caller must have reserved a slot.
   *
   * @param onOutcome gets the failure, or null for a success, as soon as the outcome is known
   */
  <T, R> CompletableFuture<R> track(
      CompletableFuture<T> session,
      Consumer<@Nullable Throwable> onOutcome,
      Function<T, R> converter) {
    CompletableFuture<R> future = new CompletableFuture<>();
    Callback creator = Callback.current();
    CompletableFuture<T> unused =
        session.whenComplete((value, failed) -> {
          onOutcome.accept(failed);
          add(
              creator,
              () -> {
                slots.release();
                if (failed == null) {
                  future.complete(converter.apply(value));
                } else {
                  future.completeExceptionally(
                      ExceptionMapper.of(OperationFailed.failureOf(failed).naming(path)));
                }
              });
        });
    return future;
  }

  private void add(@Nullable Callback creator, Runnable completion) {
    CompletionQueue nested = creator == null ? null : creator.nestedQueue(nestedThreads, faults);
    if (nested == null) {
      completions.add(completion);
      return;
    }
    CompletableFuture<Boolean> completed = new CompletableFuture<>();
    nestedCompletions.put(completion, completed);
    nested.add(() -> {
      completion.run();
      completed.complete(true);
      nestedCompletions.remove(completion);
    });
  }

  /**
   * Returns a future that completes when the callbacks of all outcomes so far have run. Inside a
   * callback it is complete at once, because the callback would otherwise wait for itself.
   */
  CompletableFuture<Void> drained() {
    if (Callback.isRunning()) {
      return CompletableFuture.completedFuture(null);
    }
    List<CompletableFuture<Boolean>> all = new ArrayList<>(nestedCompletions.values());
    CompletableFuture<Boolean> last = new CompletableFuture<>();
    all.add(last);
    completions.add(() -> last.complete(true));
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
  }
}
