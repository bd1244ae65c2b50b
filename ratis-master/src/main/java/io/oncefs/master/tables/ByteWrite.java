package io.oncefs.master.tables;

/**
 * Builds one atomic write. Its reads see its own changes over the committed rows. Closing it
 * without a commit discards it.
 */
public interface ByteWrite extends ByteReader, AutoCloseable {
  void put(byte[] key, byte[] value);

  void delete(byte[] key);

  /**
   * Atomically makes the changes and the position visible and recoverable. Only {@code close} may
   * follow.
   */
  void commit(AppliedPosition position);

  @Override
  void close();
}
