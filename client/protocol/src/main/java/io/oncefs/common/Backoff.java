package io.oncefs.common;

import java.util.SplittableRandom;

/**
 * Computes exponential backoff up to a cap. Each pause is drawn between half and all of its nominal
 * length, so that clients do not retry in lockstep.
 */
public final class Backoff {
  private final long firstNanos;
  private final long capNanos;
  private final SplittableRandom random;
  private int failures;

  /**
   * @param seed seeds the jitter; the caller draws it from the host's entropy
   */
  public Backoff(long firstNanos, long capNanos, long seed) {
    this.firstNanos = firstNanos;
    this.capNanos = capNanos;
    this.random = new SplittableRandom(seed);
  }

  /** Counts a failure, and returns how long to wait. */
  public long nextNanos() {
    long nominal = Math.min(capNanos, firstNanos << Math.min(failures, 20));
    failures++;
    return nominal / 2 + random.nextLong(nominal / 2 + 1);
  }

  /** Starts again from the shortest pause. */
  public void reset() {
    failures = 0;
  }
}
