package io.oncefs.ops.history;

/** A violation of the exactly-once guarantee in a history. */
public record Anomaly(Kind kind, String what) {
  /** The kinds of violation. */
  public enum Kind {
    LOST,
    DUPLICATED,
    MISPLACED,
    RESURRECTED,
    PHANTOM,
    REORDERED,
    STALE_READ,
    WRONG_BYTES,
    DIVERGED
  }

  @Override
  public String toString() {
    return kind + ": " + what;
  }
}
