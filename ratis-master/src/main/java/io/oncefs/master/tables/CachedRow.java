package io.oncefs.master.tables;

import org.jspecify.annotations.Nullable;

/** Caches a row or its absence, and decodes the value on first use. */
final class CachedRow {
  static final CachedRow ABSENT = new CachedRow(null);

  /** The approximate heap overhead of the cache entry and its objects. */
  private static final int OVERHEAD_BYTES = 192;

  /** The bytes are retained, and the decoded value takes about twice as much again. */
  private static final int SIZE_FACTOR = 3;

  private final byte @Nullable [] bytes;
  private volatile @Nullable Object decoded;

  private CachedRow(byte @Nullable [] bytes) {
    this.bytes = bytes;
  }

  /** Wraps the bytes without copying them. */
  static CachedRow of(byte @Nullable [] bytes) {
    return bytes == null ? ABSENT : new CachedRow(bytes);
  }

  /** Returns the bytes, which must not be modified, or null if the row is absent. */
  byte @Nullable [] bytes() {
    return bytes;
  }

  /**
   * Returns the decoded value. A row is always read with the same codec, and the result is
   * immutable.
   */
  @SuppressWarnings("unchecked")
  <V> @Nullable V value(Codec<V> codec) {
    if (bytes == null) {
      return null;
    }
    Object value = decoded;
    if (value == null) {
      value = codec.decode(bytes);
      decoded = value;
    }
    return (V) value;
  }

  int weight() {
    return OVERHEAD_BYTES + (bytes == null ? 0 : SIZE_FACTOR * bytes.length);
  }
}
