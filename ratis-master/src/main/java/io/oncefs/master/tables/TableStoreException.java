package io.oncefs.master.tables;

import org.jspecify.annotations.Nullable;

/**
 * The storage below the tables failed; what it holds is known again only after it has been
 * reopened.
 */
public final class TableStoreException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  public TableStoreException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** What failed and why, in one line. */
  public String explanation() {
    Throwable cause = getCause();
    return getMessage() + (cause == null ? "" : ": " + cause.getMessage());
  }
}
