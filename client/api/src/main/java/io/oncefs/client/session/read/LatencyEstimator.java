package io.oncefs.client.session.read;

import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Estimates recent latency with a decaying histogram of powers of two. Any thread may add samples,
 * and one thread reads.
 */
final class LatencyEstimator {
  private static final int BUCKETS = 64;

  /** The lowest estimate until there are {@link #SAMPLES_MIN} samples. */
  static final long INITIAL_NANOS = 50_000_000L;

  private static final int SAMPLES_MIN = 128;

  private static final int SAMPLES_KEPT = 4_096;

  /** One sample in this many may exceed the estimate. */
  private static final int ONE_IN = 100;

  private final AtomicIntegerArray counts = new AtomicIntegerArray(BUCKETS);

  void add(long nanos) {
    counts.incrementAndGet(Long.SIZE - 1 - Long.numberOfLeadingZeros(Math.max(1, nanos)));
  }

  /** Returns the 99th percentile, rounded up to a power of two. */
  long nanos() {
    int[] snapshot = new int[BUCKETS];
    int total = 0;
    for (int i = 0; i < BUCKETS; i++) {
      snapshot[i] = counts.get(i);
      total += snapshot[i];
    }
    if (total >= SAMPLES_KEPT) {
      for (int i = 0; i < BUCKETS; i++) {
        counts.addAndGet(i, -(snapshot[i] / 2));
      }
    }
    int longer = 0;
    long least = total < SAMPLES_MIN ? INITIAL_NANOS : 0;
    for (int i = BUCKETS - 2; i > 0; i--) {
      longer += snapshot[i];
      if (longer > total / ONE_IN) {
        return Math.max(least, 1L << (i + 1));
      }
    }
    return least;
  }
}
