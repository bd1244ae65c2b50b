package io.oncefs.client;

/**
 * Thrown when a record was not written because an earlier append stopped the appender. {@link
 * #getCause} returns that earlier failure. Open a new appender to continue.
 */
public final class AppenderStopped extends OnceFsException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message. */
  public AppenderStopped(String message) {
    super(message);
  }

  /** Creates the exception with the earlier failure as its cause. */
  AppenderStopped(String message, OnceFsException first) {
    super(message);
    initCause(first);
  }

  /** Returns true: the record can be appended through a new appender. */
  @Override
  public boolean isRetriable() {
    return true;
  }

  @Override
  public boolean isRefusedByMirror() {
    return getCause() instanceof OnceFsException first && first.isRefusedByMirror();
  }
}
