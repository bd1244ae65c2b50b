package io.oncefs.wire;

import io.oncefs.common.Slice;
import io.oncefs.protocol.FileRun;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/** A file of random bytes that counts how often its ranges are lent and released. */
final class LentFile implements AutoCloseable {
  private final Slice bytes;
  private final FileChannel file;
  final AtomicInteger lent = new AtomicInteger();
  final AtomicInteger released = new AtomicInteger();

  /** Counts the ranges that were released more than once. */
  final AtomicInteger releasedTwice = new AtomicInteger();

  LentFile(Path path, int length) throws IOException {
    byte[] random = new byte[length];
    new Random(5).nextBytes(random);
    Files.write(path, random);
    this.bytes = Slice.of(random);
    this.file = FileChannel.open(path);
  }

  Slice bytes(int from, int length) {
    return bytes.slice(from, length);
  }

  /** Lends a range of this length, even if the file is shorter. */
  FileRun lend(int from, int length) {
    lent.incrementAndGet();
    AtomicInteger closed = new AtomicInteger();
    return new FileRun() {
      @Override
      public FileChannel file() {
        return file;
      }

      @Override
      public long position() {
        return from;
      }

      @Override
      public int length() {
        return length;
      }

      @Override
      public int crc32c() {
        return bytes(from, Math.min(length, bytes.length() - from)).crc32c();
      }

      @Override
      public void close() {
        released.incrementAndGet();
        if (closed.incrementAndGet() > 1) {
          releasedTwice.incrementAndGet();
        }
      }
    };
  }

  boolean isFullyReleased() {
    return released.get() == lent.get();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
