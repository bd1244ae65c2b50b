package io.oncefs.client;

/** Thrown when a path or one of its ancestors must be a directory but is a file. */
public final class NotADirectory extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public NotADirectory(String message) {
    super(message);
  }
}
