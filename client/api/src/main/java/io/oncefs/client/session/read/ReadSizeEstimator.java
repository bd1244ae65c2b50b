package io.oncefs.client.session.read;

import io.oncefs.runtime.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Sizes a reader's requests by the speed of its last one. A late reply is requested again but still
 * crosses the link, so requests that are too large would make no progress. Thread-safe.
 */
final class ReadSizeEstimator {
  /** So much is taken to come in time over a link of which nothing is known. */
  static final int FIRST_BYTES = 64 << 10;

  private static final int LEAST_BYTES = 16 << 10;

  private final Clock clock;
  private final long promptNanos;
  private final AtomicLong onTheWay = new AtomicLong();
  private volatile int inTime = FIRST_BYTES;

  /**
   * @param attemptNanos after which an answer is given up; a quarter of it is in time
   */
  ReadSizeEstimator(Clock clock, long attemptNanos) {
    this.clock = clock;
    this.promptNanos = attemptNanos / 4;
  }

  /** So many bytes would come well in time, if asked for together. */
  int bytesInTime() {
    return inTime;
  }

  /** Asks for a piece of so many bytes, and learns from how long it takes. */
  <T> CompletableFuture<T> timed(int bytes, Supplier<CompletableFuture<T>> ask) {
    long together = onTheWay.addAndGet(bytes);
    long asked = clock.nanos();
    return ask.get()
        .whenComplete(
            (came, failed) -> {
              onTheWay.addAndGet(-bytes);
              learn(together, Math.max(1, clock.nanos() - asked), failed == null);
            });
  }

  /** What is a little late may only come from afar: less would come no sooner. */
  private void learn(long bytes, long tookNanos, boolean came) {
    int estimate = (int) Math.max(LEAST_BYTES, (double) bytes * promptNanos / tookNanos);
    boolean aLittleLate = tookNanos > promptNanos && tookNanos <= 2 * promptNanos;
    if (estimate > inTime ? came : !aLittleLate) {
      inTime = estimate;
    }
  }
}
