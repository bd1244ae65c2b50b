package io.oncefs.client.session.common;

/** Hears what a client's sessions go through, for metrics. Called on the loop; must not block. */
public interface SessionEvents {
  /** For those who do not want to know. */
  SessionEvents NONE = new SessionEvents() {};

  /** An append was acknowledged, so long after it was asked for. */
  default void appended(long nanos, int bytes, boolean duplicate) {}

  default void appendFailed() {}

  /** A primary gave no outcome, and what was sent is sent again. */
  default void requestRepeated() {}

  /** A file went on in another chunk. */
  default void tailChanged() {}

  /**
   * Something has not been done for seconds, for this reason, and is tried again. Said every ten
   * seconds at most.
   */
  default void stalled(String problem) {}
}
