package io.oncefs.master.tables;

import org.jspecify.annotations.Nullable;

/**
 * Signals that the storage below the tables has failed. Its contents are unknown until it is
 * reopened.
 */
public final class TableStoreException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  public TableStoreException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Returns the message and its cause in one line. */
  public String explanation() {
    Throwable cause = getCause();
    return getMessage() + (cause == null ? "" : ": " + cause.getMessage());
  }
}
