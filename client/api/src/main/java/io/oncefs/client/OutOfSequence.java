package io.oncefs.client;

/**
 * Thrown when a sequence was never recorded and the writer is already past it, or when a
 * transaction's sequence was used for other files. Nothing was written.
 */
public final class OutOfSequence extends OnceFsException {
  private static final long serialVersionUID = 1L;

  private final long lastSequence;

  /** Creates the exception with a message and the value of {@link #lastSequence()}. */
  public OutOfSequence(String message, long lastSequence) {
    super(message);
    this.lastSequence = lastSequence;
  }

  /** Returns the writer's highest recorded sequence. Continue with a higher one. */
  public long lastSequence() {
    return lastSequence;
  }
}
