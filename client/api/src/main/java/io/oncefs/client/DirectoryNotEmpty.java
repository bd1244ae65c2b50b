package io.oncefs.client;

/** Thrown when a non-recursive delete finds a directory that has entries. */
public final class DirectoryNotEmpty extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public DirectoryNotEmpty(String message) {
    super(message);
  }
}
