package io.oncefs.client;

/** Thrown when a file or directory already exists at the target path. */
public final class AlreadyExists extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public AlreadyExists(String message) {
    super(message);
  }
}
