package io.oncefs.storage.rocksdb.space;

import io.oncefs.storage.rocksdb.disk.DiskFullErrors;
import io.oncefs.storage.rocksdb.format.CorruptRow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;
import org.rocksdb.RocksDBException;

/**
 * A file that reserves disk space. Space that is only counted as reserved can be taken by another
 * program, and a fence would then fail. Shrinking this file frees space immediately.
 *
 * <p>Such a program soon takes the freed space too. So the ballast shrinks only as far as a write
 * needs, and half of it is kept for the next start.
 */
final class Ballast {
  static final String FILE = "ballast";

  private static final int BLOCK_BYTES = 1 << 20;
  private static final int STEP_BYTES = 4 << 20;

  private final Path file;
  private final FileStore disk;
  private final long size;
  private volatile long bytes;

  /** Opens the existing ballast, if there is one. {@link #grow} extends it to its size. */
  Ballast(Path directory, long size) throws IOException {
    this.file = directory.resolve(FILE);
    this.disk = Files.getFileStore(directory);
    this.size = size;
    this.bytes = Files.exists(file) ? Files.size(file) : 0;
  }

  /** Returns its current size. */
  long bytes() {
    return bytes;
  }

  long missingBytes() {
    return Math.max(0, size - bytes);
  }

  /**
   * Extends the file by a step that is too small to delay callers. If the disk is full, it stays as
   * it was.
   */
  synchronized void grow() throws IOException {
    long before = bytes;
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      byte[] block = new byte[BLOCK_BYTES];
      long goal = Math.min(size, before + STEP_BYTES);
      for (long at = before; at < goal; at = channel.size()) {
        // A file system that compresses or deduplicates would reserve no space for zeros.
        new SplittableRandom(((long) file.hashCode() << Integer.SIZE) + at).nextBytes(block);
        channel.write(ByteBuffer.wrap(block, 0, (int) Math.min(BLOCK_BYTES, goal - at)), at);
      }
      channel.force(true);
      bytes = channel.size();
    } catch (IOException noRoom) {
      cutTo(before);
    }
  }

  /** Shrinks by up to half, until the disk has half the ballast's size free. */
  void makeRoom() throws IOException {
    makeRoom(size / 2, size / 2);
  }

  /** Shrinks until the disk has this many bytes free for a start. */
  void makeRoomToStart(long wanted) throws IOException {
    makeRoom(wanted, 0);
  }

  /** An operation that may find the disk full. */
  interface Attempt<T> {
    T run() throws IOException, RocksDBException, CorruptRow;
  }

  /**
   * Runs the operation, and retries it without the ballast if the disk was full. That can happen
   * with quotas, which the free space does not show.
   */
  <T> T retryWithout(Attempt<T> attempt) throws IOException, RocksDBException, CorruptRow {
    try {
      return attempt.run();
    } catch (IOException | RocksDBException failed) {
      if (bytes == 0 || !DiskFullErrors.isCauseOf(failed)) {
        throw failed;
      }
      cutTo(0);
      return attempt.run();
    }
  }

  private synchronized void makeRoom(long wanted, long kept) throws IOException {
    long missing = bytes > kept ? wanted - disk.getUsableSpace() : 0;
    if (missing > 0) {
      cutTo(Math.max(kept, bytes - missing));
    }
  }

  private synchronized void cutTo(long left) throws IOException {
    if (left == 0) {
      Files.deleteIfExists(file);
    } else {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.truncate(left);
      }
    }
    bytes = left;
  }
}
