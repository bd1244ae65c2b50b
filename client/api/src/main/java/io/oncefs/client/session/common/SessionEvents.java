package io.oncefs.client.session.common;

/**
 * Receives the events of a client's sessions, for metrics. It is called on the event loop and must
 * not block.
 */
public interface SessionEvents {
  /** Ignores all events. */
  SessionEvents NONE = new SessionEvents() {};

  /** Called when an append is acknowledged, {@code nanos} after it was made. */
  default void appended(long nanos, int bytes, boolean duplicate) {}

  default void appendFailed() {}

  /** Called when an append request gets no outcome. Its records are usually sent again. */
  default void requestRepeated() {}

  /** Called when a file continues in a new chunk. */
  default void tailChanged() {}

  /** Called when an operation has been retrying for seconds, at most once every ten seconds. */
  default void stalled(String problem) {}
}
