package io.oncefs.storage.rocksdb.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Has the kernel read parts of files into its page cache and copies none of it: they are sent to
 * {@code /dev/null}. So whoever sends them elsewhere next, on a thread that many wait for, does not
 * wait for the disk.
 */
public final class PageCache implements AutoCloseable {
  private FileChannel nowhere;

  public PageCache() throws IOException {
    this.nowhere = open();
  }

  private static FileChannel open() throws IOException {
    return FileChannel.open(Path.of("/dev/null"), StandardOpenOption.WRITE);
  }

  /** Returns false if the file ends before. */
  public boolean load(FileChannel file, long position, int length) throws IOException {
    FileChannel to = nowhere();
    long end = position + length;
    long at = position;
    while (at < end) {
      long count = file.transferTo(at, end - at, to);
      if (count <= 0) {
        return false;
      }
      at += count;
    }
    return true;
  }

  /** A thread that is interrupted while it sends closes it. */
  private synchronized FileChannel nowhere() throws IOException {
    if (!nowhere.isOpen()) {
      nowhere = open();
    }
    return nowhere;
  }

  @Override
  public synchronized void close() {
    try {
      nowhere.close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
