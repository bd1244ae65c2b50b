package io.oncefs.client;

/**
 * Thrown when the writer's name was opened by another appender or {@linkplain FileWriters#fence
 * fenced}. The record was not written.
 */
public final class WriterFenced extends OnceFsException {
  private static final long serialVersionUID = 1L;

  private final long epoch;

  /** Creates the exception with a message and the value of {@link #epoch()}. */
  public WriterFenced(String message, long epoch) {
    super(message);
    this.epoch = epoch;
  }

  /** Returns the newer epoch that fenced this appender. */
  public long epoch() {
    return epoch;
  }
}
