package io.oncefs.wire;

import io.oncefs.common.Slice;
import io.oncefs.protocol.FileRun;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/** Random bytes in a file, and how often they were lent and given back. */
final class LentFile implements AutoCloseable {
  private final Slice bytes;
  private final FileChannel file;
  final AtomicInteger lent = new AtomicInteger();
  final AtomicInteger givenBack = new AtomicInteger();

  /** One that came back more often than it was lent. */
  final AtomicInteger givenBackTwice = new AtomicInteger();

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

  /** Says that it is this long, whatever the file has. */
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
        givenBack.incrementAndGet();
        if (closed.incrementAndGet() > 1) {
          givenBackTwice.incrementAndGet();
        }
      }
    };
  }

  boolean isBack() {
    return givenBack.get() == lent.get();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
