package io.oncefs.chunk.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The base class of the failures of a {@link ChunkStore} or {@link ChunkStoreProvider}. */
public abstract sealed class StoreException extends IOException
    permits StoreFull, StoreFailed, StoreDamaged, StoreUnusable, ReadFailed {
  private static final long serialVersionUID = 1L;

  StoreException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
