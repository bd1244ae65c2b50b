package io.oncefs.runtime;

import java.util.concurrent.Executor;

/**
 * Runs tasks one at a time, in the order of their submission, so that the state they share needs no
 * lock. A task that throws is reported to the {@link FaultHandler}, which stops the process.
 */
public interface EventLoop extends Executor, AutoCloseable {
  /** Runs the task on the loop, after all earlier ones. It is dropped if the loop is closed. */
  @Override
  void execute(Runnable task);

  /**
   * Runs the task on the calling thread if the loop is idle, and otherwise does nothing. That saves
   * waking the loop's thread, which costs more than a short task. The task must not wait for a
   * disk, a lock or another task, and the caller must hold no lock.
   *
   * @return whether the task ran. Some loops never run tasks this way.
   */
  default boolean runHere(Runnable task) {
    return false;
  }

  /** Tries {@link #runHere}, and falls back to {@link #execute}. */
  default void runHereOrExecute(Runnable task) {
    if (!runHere(task)) {
      execute(task);
    }
  }

  /** Runs the task on the loop after at least this many nanoseconds. */
  Timer after(long delayNanos, Runnable task);

  /** Stops the loop, and drops its pending tasks and timers. Idempotent. */
  @Override
  void close();
}
