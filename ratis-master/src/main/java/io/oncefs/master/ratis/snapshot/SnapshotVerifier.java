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
  /**
   * How long a successful check stays valid. A check takes seconds, so it is not repeated for each
   * attempt.
   */
  private static final long VALID_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The sender waits only this long, because it must also send heartbeats. */
  private static final long WAIT_MILLIS = 50;

  private final Runnable verify;
  private final Executor thread;
  private final Clock clock;
  private final FaultHandler faults;

  /** The latest check. It completes with the time at which it succeeded. */
  private @Nullable CompletableFuture<Long> check;

  /**
   * @param verify throws if the tables cannot be read
   * @param thread a dedicated thread for the checks
   */
  public SnapshotVerifier(Runnable verify, Executor thread, Clock clock, FaultHandler faults) {
    this.verify = verify;
    this.thread = thread;
    this.clock = clock;
    this.faults = faults;
  }

  /**
   * Whether the tables are known to be intact, after a brief wait at most. If they are damaged, the
   * node stops.
   */
  public boolean isVerified() {
    try {
      current().get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException unreadable) {
      faults.fatal("the tables failed verification, so no snapshot can be sent", unreadable);
      return false;
    } catch (TimeoutException stillRunning) {
      return false;
    } catch (InterruptedException interrupted) {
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
        && clock.nanos() - last.join() >= VALID_NANOS;
  }
}
