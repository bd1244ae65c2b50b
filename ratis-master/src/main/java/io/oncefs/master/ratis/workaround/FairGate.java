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
  /** What is done in a turn. */
  interface Work<T> {
    T run() throws IOException;
  }

  private final Semaphore free = new Semaphore(1, true);
  private final Duration patience;

  FairGate(Duration patience) {
    this.patience = patience;
  }

  /**
   * Has it for as long as that runs.
   *
   * @throws IOException also if it is not to be had in time; nothing was done then
   */
  <T> T during(Work<T> work) throws IOException {
    take();
    try {
      return work.run();
    } finally {
      free.release();
    }
  }

  /** The same until what it began has ended. */
  <T> CompletableFuture<T> until(Work<CompletableFuture<T>> work) throws IOException {
    take();
    CompletableFuture<T> begun = null;
    try {
      begun = work.run();
      return begun.whenComplete((result, failure) -> free.release());
    } finally {
      if (begun == null) {
        free.release();
      }
    }
  }

  private void take() throws IOException {
    try {
      if (!free.tryAcquire(patience.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new IOException(
            "an earlier sync or election did not finish within " + patience.toMillis() + " ms");
      }
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for an earlier Raft request");
    }
  }
}
