package io.oncefs.client;

/** Thrown when an operation needs a file but the path is a directory. */
public final class IsADirectory extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public IsADirectory(String message) {
    super(message);
  }
}
