package io.oncefs.master.ratis.workaround;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Runs one task at a time in arrival order, with a limit on the wait. Supports {@link
 * RaftRpcSerializer}; not a workaround itself.
 */
final class FairGate {
  /** A task that runs while it holds the gate. */
  interface Work<T> {
    T run() throws IOException;
  }

  private final Semaphore permit = new Semaphore(1, true);
  private final Duration timeout;

  FairGate(Duration timeout) {
    this.timeout = timeout;
  }

  /**
   * Runs the task while holding the gate.
   *
   * @throws IOException also if the gate is not acquired in time, in which case the task did not
   *     run
   */
  <T> T run(Work<T> work) throws IOException {
    acquire();
    try {
      return work.run();
    } finally {
      permit.release();
    }
  }

  /** Like {@link #run}, but holds the gate until the task's future completes. */
  <T> CompletableFuture<T> runAsync(Work<CompletableFuture<T>> work) throws IOException {
    acquire();
    CompletableFuture<T> future = null;
    try {
      future = work.run();
      return future.whenComplete((result, failure) -> permit.release());
    } finally {
      if (future == null) {
        permit.release();
      }
    }
  }

  private void acquire() throws IOException {
    try {
      if (!permit.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new IOException(
            "an earlier sync or election did not finish within " + timeout.toMillis() + " ms");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for an earlier Raft request");
    }
  }
}
