package io.oncefs.client;

/**
 * Thrown when no replica has data that matches its checksum. The message names the chunk and the
 * servers.
 */
public final class Corrupt extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public Corrupt(String message) {
    super(message);
  }
}
