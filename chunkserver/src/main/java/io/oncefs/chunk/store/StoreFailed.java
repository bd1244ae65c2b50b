package io.oncefs.chunk.store;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the disk failed and it is unknown what was written. The process must stop and recover
 * from the durable state. A failed sync must not be retried.
 */
public final class StoreFailed extends StoreException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message and an optional cause. */
  public StoreFailed(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
