package io.oncefs.client;

/** Thrown when a sequence was already used for different bytes. The record was not written. */
public final class SequenceReused extends OnceFsException {
  private static final long serialVersionUID = 1L;

  private final long sequence;

  /** Creates the exception with a message and the value of {@link #sequence()}. */
  public SequenceReused(String message, long sequence) {
    super(message);
    this.sequence = sequence;
  }

  /** Returns the reused sequence. */
  public long sequence() {
    return sequence;
  }
}
