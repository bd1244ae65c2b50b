package io.oncefs.protocol;

import java.nio.channels.FileChannel;

/**
 * A range of bytes in a local file, for sending without a copy. The bytes stay in place until this
 * is closed.
 */
public interface FileRun extends AutoCloseable {
  FileChannel file();

  /** Returns the offset of the first byte in the file. */
  long position();

  /** Returns the number of bytes, which is at least one. */
  int length();

  /**
   * Returns the checksum of the bytes as they were written, so that the receiver can detect damage.
   */
  int crc32c();

  /** Releases the file. Call it once, on any thread, after the last read. */
  @Override
  void close();
}
