package io.oncefs.chunk.store;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the server temporarily cannot read, for example because it is out of file descriptors
 * or memory. It says nothing about the stored data, and the same read may succeed later.
 */
public final class ReadFailed extends StoreException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message and an optional cause. */
  public ReadFailed(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
