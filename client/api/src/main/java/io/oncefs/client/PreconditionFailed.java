package io.oncefs.client;

/**
 * Thrown when an {@link AppendCondition} does not hold. The record was not written, its sequence is
 * used up, and the appender continues. Also thrown when a {@link FileCondition} does not hold;
 * nothing was deleted or replaced.
 */
public final class PreconditionFailed extends OnceFsException {
  private static final long serialVersionUID = 1L;

  private final long length;

  /** Creates the exception with a message and the value of {@link #length()}. */
  public PreconditionFailed(String message, long length) {
    super(message);
    this.length = length;
  }

  /** Returns the file's length in bytes when the condition was checked, or -1 if the id differs. */
  public long length() {
    return length;
  }
}
