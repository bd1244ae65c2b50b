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
  /** After this many completions, the queue yields its thread to other appenders. */
  private static final int BATCH_MAX = 1 << 10;

  private final Executor threads;
  private final FaultHandler faults;
  private final Queue<Runnable> ready = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean running = new AtomicBoolean();
  private final Callback placeholder;

  /**
   * @param threads runs the completions. After its shutdown, they run on the thread that adds them.
   * @param parent the callback for which this is the nested queue, or null
   */
  public CompletionQueue(Executor threads, FaultHandler faults, @Nullable Callback parent) {
    this.threads = threads;
    this.faults = faults;
    this.placeholder = Callback.placeholder(parent);
  }

  public void add(Runnable completion) {
    ready.add(completion);
    if (running.compareAndSet(false, true) && !trySchedule()) {
      drain();
    }
  }

  /** Schedules the queue on a thread. Returns false if the executor has shut down. */
  private boolean trySchedule() {
    try {
      threads.execute(this::drain);
    } catch (RejectedExecutionException closed) {
      return false;
    } catch (OutOfMemoryError noThread) {
      // The fault closes the client, which adds more completions. Those may get a thread.
      running.set(false);
      faults.fatal("there is no thread to complete a future", noThread);
    }
    return true;
  }

  /**
   * Runs on one thread at a time. The final check catches a completion that was added while it
   * ended.
   */
  private void drain() {
    int completed = 0;
    do {
      Runnable next;
      while (completed < BATCH_MAX && (next = ready.poll()) != null) {
        run(next);
        completed++;
      }
      if (completed == BATCH_MAX) {
        completed = 0;
        if (trySchedule()) {
          return;
        }
      }
      running.set(false);
    } while (!ready.isEmpty() && running.compareAndSet(false, true));
  }

  private void run(Runnable completion) {
    try {
      Callback.run(completion, placeholder);
    } catch (RuntimeException | Error thrown) {
      faults.fatal("a future could not be completed", thrown);
    }
  }
}
