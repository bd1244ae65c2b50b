package io.oncefs.common;

/**
 * Lengthens the timeout of a call whose attempts keep timing out, so that a server that is slow but
 * works gets to answer. The first two attempts have the usual timeout, so that failing over from
 * one or two silent servers takes no longer. Each further one has twice that of the one before.
 */
public final class AttemptTimeout {

  private static final int DOUBLINGS_MAX = 4;

  private int timeouts;

  /** Returns the timeout of the next attempt. */
  public long nanos(long usualNanos) {
    int doublings = Math.max(0, timeouts - 1);
    return usualNanos > Long.MAX_VALUE >> DOUBLINGS_MAX ? usualNanos : usualNanos << doublings;
  }

  public void onTimeout() {
    timeouts = Math.min(timeouts + 1, DOUBLINGS_MAX + 1);
  }

  /** Returns to the usual timeout. */
  public void reset() {
    timeouts = 0;
  }
}
