package io.oncefs.client;

import io.oncefs.client.flow.Callback;
import io.oncefs.client.flow.CompletionQueue;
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
  private final Room room;
  private final CompletionQueue turns;
  private final Executor besideThreads;
  private final FaultHandler faults;

  /** One for each future that is to complete beside a callback; done when it has. */
  private final Map<Runnable, CompletableFuture<Boolean>> toldBeside = new ConcurrentHashMap<>();

  /**
   * @param besideThreads complete what must not wait for {@code threads}, which may all wait for it
   * @param untoldMax so many futures there may be of which the application has yet to hear
   */
  CallbackDispatcher(Executor threads, Executor besideThreads, FaultHandler faults, int untoldMax) {
    this.room = new Room(untoldMax);
    this.turns = new CompletionQueue(threads, faults, null);
    this.besideThreads = besideThreads;
    this.faults = faults;
  }

  /** Room for futures. */
  private static final class Room extends Semaphore {
    private static final long serialVersionUID = 1;

    Room(int futures) {
      super(futures);
    }

    void takeAnyway() {
      reducePermits(1);
    }
  }

  /**
   * Takes room for one more future, for {@link #follow} or to be given back. Who is being told of
   * one never waits: only that thread would make room.
   */
  boolean tryTake() {
    if (Callback.isRunning()) {
      room.takeAnyway();
      return true;
    }
    return room.tryAcquire();
  }

  /** The same, waiting for it at most so long; false if it took too long. */
  boolean take(long waitNanos) throws InterruptedException {
    return tryTake() || room.tryAcquire(waitNanos, TimeUnit.NANOSECONDS);
  }

  void giveBack() {
    room.release();
  }

  /**
   * A future for the application that follows one of the sessions; room for it was taken.
   *
   * @param first hears of the failure, null if there is none, at once
   */
  <T, R> CompletableFuture<R> follow(
      CompletableFuture<T> session, Consumer<@Nullable Throwable> first, Function<T, R> view) {
    CompletableFuture<R> future = new CompletableFuture<>();
    Callback asking = Callback.asking();
    CompletableFuture<T> unused =
        session.whenComplete(
            (value, failed) -> {
              first.accept(failed);
              add(
                  asking,
                  () -> {
                    room.release();
                    if (failed == null) {
                      future.complete(view.apply(value));
                    } else {
                      future.completeExceptionally(
                          ExceptionMapper.of(OperationFailed.failureOf(failed)));
                    }
                  });
            });
    return future;
  }

  private void add(@Nullable Callback asking, Runnable completion) {
    CompletionQueue beside = asking == null ? null : asking.beside(besideThreads, faults);
    if (beside == null) {
      turns.add(completion);
      return;
    }
    CompletableFuture<Boolean> told = new CompletableFuture<>();
    toldBeside.put(completion, told);
    beside.add(
        () -> {
          completion.run();
          told.complete(true);
          toldBeside.remove(completion);
        });
  }

  /**
   * Done when the application has been told all that is known by now. At once for what hangs on a
   * future: that is part of the telling, and could wait for itself.
   */
  CompletableFuture<Void> told() {
    if (Callback.isRunning()) {
      return CompletableFuture.completedFuture(null);
    }
    List<CompletableFuture<Boolean>> all = new ArrayList<>(toldBeside.values());
    CompletableFuture<Boolean> last = new CompletableFuture<>();
    all.add(last);
    turns.add(() -> last.complete(true));
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
  }
}
