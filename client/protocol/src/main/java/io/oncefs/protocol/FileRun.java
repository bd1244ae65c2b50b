package io.oncefs.protocol;

import java.nio.channels.FileChannel;

/**
 * Bytes that lie in a file, lent to whoever sends them from there. They stay where they are until
 * they are given back.
 */
public interface FileRun extends AutoCloseable {
  FileChannel file();

  /** Of the first byte, in the file. */
  long position();

  /** Bytes, at least one. */
  int length();

  /** Of what was written there: whoever receives the bytes sees whether they still are that. */
  int crc32c();

  /** Gives the file back. To be called once, on any thread, when nobody reads from it any more. */
  @Override
  void close();
}
