package io.oncefs.master.log;

import org.jspecify.annotations.Nullable;

/** Signals that a call to the log failed. Each subclass states what is known about the outcome. */
public abstract sealed class LogException extends Exception
    permits NotLeader,
        LogUnavailable,
        SubmitOutcomeUnknown,
        CommandTooLarge,
        VotersChanging,
        VotersRefused {
  private static final long serialVersionUID = 1L;

  LogException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
