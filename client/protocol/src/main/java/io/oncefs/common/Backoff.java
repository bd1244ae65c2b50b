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

  /** Returns the first pause after some doublings, without jitter and at most the cap. */
  public static long doubled(long firstNanos, int doublings, long capNanos) {
    return doublings >= Long.numberOfLeadingZeros(firstNanos)
        ? capNanos
        : Math.min(capNanos, firstNanos << doublings);
  }

  /** Returns the pause that follows another, without jitter. The first one follows 0. */
  public static long after(long previousNanos, long firstNanos, long capNanos) {
    return Math.max(
        Math.min(firstNanos, capNanos),
        previousNanos == 0 ? 0 : doubled(previousNanos, 1, capNanos));
  }

  /** Counts a failure, and returns how long to wait. */
  public long nextNanos() {
    long nominal = doubled(firstNanos, failures, capNanos);
    failures = Math.min(failures + 1, Long.SIZE);
    return nominal / 2 + random.nextLong(nominal / 2 + 1);
  }

  /** Starts again from the shortest pause. */
  public void reset() {
    failures = 0;
  }
}
