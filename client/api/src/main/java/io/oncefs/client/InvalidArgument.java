package io.oncefs.client;

/**
 * Thrown when an argument, such as a path, sequence or offset, is invalid. The operation had no
 * effect.
 */
public final class InvalidArgument extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public InvalidArgument(String message) {
    super(message);
  }
}
