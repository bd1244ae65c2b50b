package io.oncefs.client;

/**
 * Thrown when an operation could not be completed in time, for example because servers are
 * unreachable or full, or an appender has no buffer space. The operation had no effect.
 */
public final class Unavailable extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public Unavailable(String message) {
    super(message);
  }

  /** Returns true. */
  @Override
  public boolean isRetriable() {
    return true;
  }
}
