package io.oncefs.master.tables;

/**
 * Iterates over raw rows. After a move that returns false, it must be positioned again with a seek.
 */
public interface ByteCursor extends AutoCloseable {
  /** Goes to the first row at or after the key; false if there is none. */
  boolean seek(byte[] key);

  /** Goes to the last row before the key; false if there is none. */
  boolean seekBefore(byte[] key);

  boolean next();

  boolean previous();

  byte[] key();

  byte[] value();

  /** Returns the decoded value, as {@link ByteReader#get(byte[], Codec)} would. */
  default <V> V value(Codec<V> codec) {
    return codec.decode(value());
  }

  @Override
  void close();
}
