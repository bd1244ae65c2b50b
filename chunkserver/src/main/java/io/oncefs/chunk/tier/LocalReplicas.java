package io.oncefs.chunk.tier;

import io.oncefs.chunk.store.ChunkStore;
import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Lets tier tasks read the chunk store until the server closes. A task may outlive the server while
 * it waits for a bucket. Thread-safe.
 */
final class LocalReplicas {
  private final ChunkStore store;
  private boolean closed;

  LocalReplicas(ChunkStore store) {
    this.store = store;
  }

  /** A read of the store, which returns null if the data is not there. */
  interface Lookup<T> {
    @Nullable T in(ChunkStore store) throws ReadFailed, StoreDamaged;
  }

  /** Thrown if a task fails because of this server's replica, and not because of the bucket. */
  static final class Unusable extends IOException {
    private static final long serialVersionUID = 1L;
    private final Code code;
    private final long detail;

    Unusable(Code code, String message) {
      this(code, 0, message);
    }

    Unusable(Code code, long detail, String message) {
      super(message);
      this.code = code;
      this.detail = detail;
    }

    Refused refusal() {
      return new Refused(code, detail, String.valueOf(getMessage()));
    }
  }

  synchronized <T> T read(ChunkId chunk, Lookup<T> lookup) throws Unusable {
    if (closed) {
      throw new Unusable(Code.UNAVAILABLE, "this server is stopping");
    }
    T found;
    try {
      found = lookup.in(store);
    } catch (StoreDamaged damaged) {
      throw new Unusable(Code.CORRUPT, String.valueOf(damaged.getMessage()));
    } catch (ReadFailed failed) {
      throw new Unusable(Code.UNAVAILABLE, String.valueOf(failed.getMessage()));
    }
    if (found == null) {
      throw new Unusable(Code.NOT_HERE, "this server has no usable replica of " + chunk);
    }
    return found;
  }

  /** Waits for the current read, and refuses all later ones. */
  synchronized void close() {
    closed = true;
  }
}
