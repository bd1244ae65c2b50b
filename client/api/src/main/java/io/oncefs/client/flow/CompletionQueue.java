package io.oncefs.client.flow;

import io.oncefs.runtime.FaultHandler;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Completes futures one at a time, in the order in which they were added. */
public final class CompletionQueue {
  /** Then other appenders that wait for a thread come first. */
  private static final int IN_A_ROW_MAX = 1 << 10;

  private final Executor threads;
  private final FaultHandler faults;
  private final Queue<Runnable> ready = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean running = new AtomicBoolean();
  private final Callback silent;

  /**
   * @param threads once they take nothing more, who brings an outcome tells it
   * @param outer what these turns are beside; null for none
   */
  public CompletionQueue(Executor threads, FaultHandler faults, @Nullable Callback outer) {
    this.threads = threads;
    this.faults = faults;
    this.silent = Callback.silent(outer);
  }

  public void add(Runnable completion) {
    ready.add(completion);
    if (running.compareAndSet(false, true) && !passOn()) {
      runSome();
    }
  }

  /** False if the threads take nothing more. */
  private boolean passOn() {
    try {
      threads.execute(this::runSome);
    } catch (RejectedExecutionException closed) {
      return false;
    } catch (OutOfMemoryError noThread) {
      // The client ends, which adds more: they may find one.
      running.set(false);
      faults.fatal("there is no thread to complete a future", noThread);
    }
    return true;
  }

  /** One thread at a time. Whoever adds something while this ends sees that it has, or is seen. */
  private void runSome() {
    int inARow = 0;
    do {
      Runnable next;
      while (inARow < IN_A_ROW_MAX && (next = ready.poll()) != null) {
        run(next);
        inARow++;
      }
      if (inARow == IN_A_ROW_MAX) {
        inARow = 0;
        if (passOn()) {
          return;
        }
      }
      running.set(false);
    } while (!ready.isEmpty() && running.compareAndSet(false, true));
  }

  private void run(Runnable completion) {
    try {
      Callback.run(completion, silent);
    } catch (RuntimeException | Error broken) {
      faults.fatal("a future could not be completed", broken);
    }
  }
}
