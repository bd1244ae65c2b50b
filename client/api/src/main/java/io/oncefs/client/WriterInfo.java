package io.oncefs.client;

/**
 * The state that a file keeps for one of its writers.
 *
 * @param writer the writer's name, or the random id of an anonymous writer
 * @param named whether the writer has a name
 * @param state whether the writer can still append
 * @param epoch the writer's current epoch, taken from a counter that all named writers of the file
 *     share; 0 for an anonymous writer
 * @param lastSequence the highest recorded sequence, or 0 if there is none
 * @param idleMillis a lower bound on the milliseconds since anything was recorded for the writer
 */
public record WriterInfo(
    String writer, boolean named, State state, long epoch, long lastSequence, long idleMillis) {

  /** Whether a writer can still append. */
  public enum State {
    /** The writer can append. This does not imply that an appender is open. */
    ACTIVE,
    /** An anonymous writer that was closed. The file forgets it after about an hour. */
    CLOSED,
    /** A named writer that was removed. Opening it throws {@link WriterExpired}. */
    REMOVED
  }
}
