package io.oncefs.client;

/** Thrown when the client, appender or stream has been closed. */
public final class ClientClosed extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public ClientClosed(String message) {
    super(message);
  }
}
