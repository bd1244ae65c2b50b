package io.oncefs.master.tables;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a stored key for use in hash maps. It is comparable, so that lookups stay fast even if
 * users choose file names whose hashes collide.
 */
final class RowKey implements Comparable<RowKey> {
  /** The prime of the FNV-1a hash. */
  private static final int PRIME = 0x01000193;

  private final byte[] bytes;
  private final int hash;

  /** Wraps the bytes without copying them. */
  RowKey(byte[] bytes) {
    this.bytes = bytes;
    this.hash = hash(bytes);
  }

  /** Computes a hash that spreads keys which differ only in their last bytes, as ids do. */
  private static int hash(byte[] bytes) {
    int hash = 0;
    for (byte each : bytes) {
      hash = (hash ^ each) * PRIME;
    }
    return hash;
  }

  byte[] bytes() {
    return bytes;
  }

  int weight() {
    return bytes.length;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RowKey that && hash == that.hash && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int compareTo(RowKey other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public int hashCode() {
    return hash;
  }
}
