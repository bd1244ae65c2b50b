package io.oncefs.master.log;

import org.jspecify.annotations.Nullable;

/**
 * Signals that the log cannot serve the call now. Nothing was logged, so the call can be retried on
 * any node.
 */
public final class LogUnavailable extends LogException {
  private static final long serialVersionUID = 1L;

  public LogUnavailable(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
