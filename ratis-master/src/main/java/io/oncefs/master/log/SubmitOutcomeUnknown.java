package io.oncefs.master.log;

import org.jspecify.annotations.Nullable;

/**
 * Signals that the command may have been logged, or may still be. Retry it with the same request id
 * to learn the outcome.
 */
public final class SubmitOutcomeUnknown extends LogException {
  private static final long serialVersionUID = 1L;

  public SubmitOutcomeUnknown(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
