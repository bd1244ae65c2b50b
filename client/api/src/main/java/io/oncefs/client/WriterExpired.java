package io.oncefs.client;

/**
 * Thrown when the file no longer accepts a writer: its name was {@linkplain FileWriters#remove
 * removed}, or it is anonymous and was closed or idle for too long. The record was not written.
 */
public final class WriterExpired extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public WriterExpired(String message) {
    super(message);
  }
}
