package io.oncefs.common;

/**
 * Identifies a chunkserver's store by a random id that is chosen when it is formatted. It is also
 * the chunkserver's identity, so a server that has lost its disk returns as a new one.
 */
public record StoreId(Id128 id) implements Comparable<StoreId> {
  /** Parses a UUID. */
  public static StoreId parse(String text) {
    return new StoreId(Id128.parse(text));
  }

  @Override
  public int compareTo(StoreId other) {
    return id.compareTo(other.id);
  }

  @Override
  public String toString() {
    return id.toString();
  }
}
