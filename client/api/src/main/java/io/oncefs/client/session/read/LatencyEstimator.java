package io.oncefs.client.session.read;

import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Estimates recent latency with a decaying histogram of powers of two. Any thread may add samples,
 * and one thread reads.
 */
final class LatencyEstimator {
  private static final int POWERS = 64;

  /** Nothing shorter is usual before {@link #ANSWERS_MIN} have come. */
  static final long FIRST_NANOS = 50_000_000L;

  private static final int ANSWERS_MIN = 128;

  private static final int ANSWERS_KEPT = 4_096;

  /** Of so many answers one may take longer. */
  private static final int ONE_IN = 100;

  private final AtomicIntegerArray counts = new AtomicIntegerArray(POWERS);

  void add(long nanos) {
    counts.incrementAndGet(Long.SIZE - 1 - Long.numberOfLeadingZeros(Math.max(1, nanos)));
  }

  /** A time within which 99 of 100 answers came, at most twice as long as it need be. */
  long nanos() {
    int[] seen = new int[POWERS];
    int all = 0;
    for (int i = 0; i < POWERS; i++) {
      seen[i] = counts.get(i);
      all += seen[i];
    }
    if (all >= ANSWERS_KEPT) {
      for (int i = 0; i < POWERS; i++) {
        counts.addAndGet(i, -(seen[i] / 2));
      }
    }
    int longer = 0;
    long least = all < ANSWERS_MIN ? FIRST_NANOS : 0;
    for (int i = POWERS - 2; i > 0; i--) {
      longer += seen[i];
      if (longer > all / ONE_IN) {
        return Math.max(least, 1L << (i + 1));
      }
    }
    return least;
  }
}
