package io.oncefs.client.core;

import org.jspecify.annotations.Nullable;

/**
 * Tracks the tail lookup that a session waits for. It is repeated after a pause, or when a stricter
 * one is needed.
 */
final class TailLookup {
  private @Nullable TailRequest need;
  private boolean asked;
  private long askNanos = Long.MIN_VALUE;

  boolean isNone() {
    return need == null;
  }

  void want(TailRequest wanted, long nowNanos) {
    boolean moreThanAsked = need == null || (need.seal() == null && wanted.seal() != null);
    need = wanted;
    if (moreThanAsked) {
      asked = false;
      askNanos = nowNanos;
    }
  }

  /**
   * What to ask for now; null if nothing.
   *
   * @param tooLateNanos from then on nothing is asked, and nothing counts as due before
   */
  @Nullable TailRequest takeDue(long nowNanos, long tooLateNanos) {
    if (nowNanos >= tooLateNanos) {
      askNanos = Math.max(askNanos, nowNanos);
      return null;
    }
    if (asked || askNanos > nowNanos) {
      return null;
    }
    asked = need != null;
    return need;
  }

  void fulfilled() {
    need = null;
    asked = false;
  }

  /** It could not be had; to be asked for again. */
  void failed(long againNanos) {
    asked = false;
    askNanos = againNanos;
  }

  /** When something becomes due by itself. */
  long wakeNanos() {
    return need == null || asked ? Long.MAX_VALUE : askNanos;
  }
}
