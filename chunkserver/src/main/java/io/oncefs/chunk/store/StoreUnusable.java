package io.oncefs.chunk.store;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a store cannot be formatted or opened. The message tells the operator what is wrong
 * and how to fix it.
 */
public final class StoreUnusable extends StoreException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message and an optional cause. */
  public StoreUnusable(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
