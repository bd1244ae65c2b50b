package io.oncefs.client;

/**
 * Thrown when an operation would exceed a limit, such as the size of a record or the number of
 * writers of a file. The operation had no effect.
 */
public final class LimitExceeded extends OnceFsException {
  private static final long serialVersionUID = 1L;

  private final long limit;

  /** Creates the exception with a message and the value of {@link #limit()}. */
  public LimitExceeded(String message, long limit) {
    super(message);
    this.limit = limit;
  }

  /** Returns the limit, in bytes for the size of a record, or 0 if only the message states it. */
  public long limit() {
    return limit;
  }
}
