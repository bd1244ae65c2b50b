package io.oncefs.chunk.store;

import org.jspecify.annotations.Nullable;

/** Thrown when there is no space for a unit. Nothing was written, and the store remains usable. */
public final class StoreFull extends StoreException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message and an optional cause. */
  public StoreFull(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
