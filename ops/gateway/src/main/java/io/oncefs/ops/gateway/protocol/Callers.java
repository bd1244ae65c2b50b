package io.oncefs.ops.gateway.protocol;

import io.oncefs.ops.gateway.store.Caller;
import io.oncefs.ops.s3.AccessKey;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds access keys, and the clients that act for their users. */
public interface Callers {
  /** Whether requests need no signature. */
  boolean areAnonymous() throws IOException;

  /** Returns the key with an id, which may be any text. */
  Optional<AccessKey> find(String id) throws IOException;

  /**
   * Returns the caller behind a key. It stays usable until it is released.
   *
   * @param key null for an anonymous request
   */
  Caller acquire(@Nullable AccessKey key);

  void release(Caller caller);
}
