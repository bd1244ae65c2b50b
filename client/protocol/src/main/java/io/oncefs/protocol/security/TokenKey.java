package io.oncefs.protocol.security;

import io.oncefs.common.Slice;

/**
 * A secret with which the masters sign chunk tokens.
 *
 * @param id the wall-clock time of its creation in milliseconds; a newer key has a greater one
 */
public record TokenKey(long id, Slice secret) {
  public static final int SECRET_BYTES = 32;

  /** The newest key, the one that signs until chunkservers have it, and the one before. */
  public static final int RETAINED_KEYS = 3;
}
