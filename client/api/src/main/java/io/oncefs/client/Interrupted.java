package io.oncefs.client;

/**
 * Thrown when the calling thread is interrupted while it waits. The thread's interrupt status stays
 * set. The operation may still take effect, unless the message says that it was not written.
 */
public final class Interrupted extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public Interrupted(String message) {
    super(message);
  }
}
