package io.oncefs.master.ratis.snapshot;

import io.oncefs.runtime.Clock;
import io.oncefs.runtime.FaultHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the tables before a snapshot, which shares their files, is sent to a follower. The
 * follower would find a corrupt block only after discarding its own log, and so would every master
 * that replaced it.
 */
public final class SnapshotVerifier {
  /** A check takes seconds: not again for each attempt. */
  private static final long GOOD_FOR_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Then the sender has a heartbeat to send. */
  private static final long WAIT_MILLIS = 50;

  private final Runnable verify;
  private final Executor thread;
  private final Clock clock;
  private final FaultHandler faults;

  /** When the last one ended well. */
  private @Nullable CompletableFuture<Long> check;

  /**
   * @param verify throws if they cannot be read
   * @param thread has nothing else to do
   */
  public SnapshotVerifier(Runnable verify, Executor thread, Clock clock, FaultHandler faults) {
    this.verify = verify;
    this.thread = thread;
    this.clock = clock;
    this.faults = faults;
  }

  /** Whether that is known, after a moment at most. If they are found not to be, the node ends. */
  public boolean areSound() {
    try {
      current().get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException unreadable) {
      faults.fatal("the tables failed verification, so no snapshot can be sent", unreadable);
      return false;
    } catch (TimeoutException underWay) {
      return false;
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private synchronized CompletableFuture<Long> current() {
    if (check == null || isTooOld(check)) {
      check = CompletableFuture.runAsync(verify, thread).thenApply(done -> clock.nanos());
    }
    return check;
  }

  private boolean isTooOld(CompletableFuture<Long> last) {
    return last.isDone()
        && !last.isCompletedExceptionally()
        && clock.nanos() - last.join() >= GOOD_FOR_NANOS;
  }
}
