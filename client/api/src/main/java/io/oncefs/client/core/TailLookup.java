package io.oncefs.client.core;

import org.jspecify.annotations.Nullable;

/**
 * Tracks the tail lookup that a session waits for. It is repeated after a pause, or when a stricter
 * one is needed.
 */
final class TailLookup {
  private @Nullable TailRequest request;
  private boolean inFlight;
  private long dueNanos = Long.MIN_VALUE;

  boolean isIdle() {
    return request == null;
  }

  void schedule(TailRequest wanted, long nowNanos) {
    boolean stricter = request == null || (request.seal() == null && wanted.seal() != null);
    request = wanted;
    if (stricter) {
      inFlight = false;
      dueNanos = nowNanos;
    }
  }

  /**
   * Returns the lookup to start now, or null if none is due.
   *
   * @param cutoffNanos the time from which no lookup is started
   */
  @Nullable TailRequest takeDue(long nowNanos, long cutoffNanos) {
    if (nowNanos >= cutoffNanos) {
      dueNanos = Math.max(dueNanos, nowNanos);
      return null;
    }
    if (inFlight || dueNanos > nowNanos) {
      return null;
    }
    inFlight = request != null;
    return request;
  }

  void onSuccess() {
    request = null;
    inFlight = false;
  }

  /** Schedules the lookup to be repeated after a failure. */
  void onFailure(long retryNanos) {
    inFlight = false;
    dueNanos = retryNanos;
  }

  /** Returns when the next lookup becomes due. */
  long wakeNanos() {
    return request == null || inFlight ? Long.MAX_VALUE : dueNanos;
  }
}
