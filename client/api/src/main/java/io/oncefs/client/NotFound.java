package io.oncefs.client;

/**
 * Thrown when a file, directory, trash entry or writer does not exist. A record that fails with
 * this exception was not written, and does not appear if the file is undeleted.
 */
public final class NotFound extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public NotFound(String message) {
    super(message);
  }
}
