package io.oncefs.client;

/**
 * Receives client events, typically for metrics. Methods are called on the client's threads,
 * including its network threads, and must not block. Exceptions that they throw are ignored, and
 * the first one is logged.
 */
public interface ClientEvents {
  /** Ignores all events. */
  ClientEvents NONE = new ClientEvents() {};

  /**
   * Called when a record that this client sent is acknowledged.
   *
   * @param nanos the time since the record was queued, in nanoseconds
   * @param bytes the record's length
   * @param duplicate see {@link AppendResult#duplicate}
   */
  default void appended(long nanos, int bytes, boolean duplicate) {}

  /**
   * Called when a queued record fails and will not be retried. It is not called for a record whose
   * failure is established by searching the file, such as a repeated sequence.
   */
  default void appendFailed() {}

  /** Called when an append request fails or is refused. Its records are usually sent again. */
  default void requestRepeated() {}

  /** Called when the client learns that a file continues in a new chunk. */
  default void tailChanged() {}

  /**
   * Called when an operation has been retrying for at least 2 seconds, for example because the
   * cluster is full or has no leader. Retries continue until the deadline. The event occurs at most
   * once every 10 seconds and is also logged as a warning.
   *
   * @param problem a description of the cause, for people to read
   */
  default void stalled(String problem) {}
}
