package io.oncefs.storage.rocksdb.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Loads file ranges into the page cache without copying them, by sending them to {@code /dev/null}.
 * A network thread that sends them afterwards then does not block on the disk.
 */
public final class PageCache implements AutoCloseable {
  private FileChannel devNull;

  public PageCache() throws IOException {
    this.devNull = open();
  }

  private static FileChannel open() throws IOException {
    return FileChannel.open(Path.of("/dev/null"), StandardOpenOption.WRITE);
  }

  /** Returns false if the file ends before the range does. */
  public boolean load(FileChannel file, long position, int length) throws IOException {
    FileChannel to = devNull();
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

  /** Reopens the channel if necessary, because an interrupt during a transfer closes it. */
  private synchronized FileChannel devNull() throws IOException {
    if (!devNull.isOpen()) {
      devNull = open();
    }
    return devNull;
  }

  @Override
  public synchronized void close() {
    try {
      devNull.close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
