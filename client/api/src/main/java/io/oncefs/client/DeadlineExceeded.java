package io.oncefs.client;

/**
 * Thrown when a namespace change timed out and may or may not have taken effect. Check the result
 * before repeating the change.
 */
public final class DeadlineExceeded extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public DeadlineExceeded(String message) {
    super(message);
  }
}
