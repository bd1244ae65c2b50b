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
 * A file that is there to be given up. Space that is only counted as reserved can be taken by any
 * other program; then a fence, which must be stored, would fail half way. What this file holds is
 * free for tables the moment it is wanted.
 *
 * <p>That other program goes on, and soon has what was given up as well. So it is given up only for
 * what has to be written, and half of it by a start alone: the next one finds room.
 */
final class Ballast {
  static final String FILE = "ballast";

  private static final int BLOCK_BYTES = 1 << 20;
  private static final int STEP_BYTES = 4 << 20;

  private final Path file;
  private final FileStore disk;
  private final long size;
  private volatile long bytes;

  /** What is there of it in this directory; {@link #grow} makes the rest. */
  Ballast(Path directory, long size) throws IOException {
    this.file = directory.resolve(FILE);
    this.disk = Files.getFileStore(directory);
    this.size = size;
    this.bytes = Files.exists(file) ? Files.size(file) : 0;
  }

  /** What it takes of the disk now. */
  long bytes() {
    return bytes;
  }

  long missingBytes() {
    return Math.max(0, size - bytes);
  }

  /**
   * Makes some more of it, so little that nobody who waits for it notices. If there is no room for
   * that after all, it stays as it was.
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

  /** Gives up what is missing to half its size of free space, and keeps the other half. */
  void makeRoom() throws IOException {
    makeRoom(size / 2, size / 2);
  }

  /** Gives up what is missing to so many free bytes, for a start. */
  void makeRoomToStart(long wanted) throws IOException {
    makeRoom(wanted, 0);
  }

  /** What may find no room. */
  interface Attempt<T> {
    T run() throws IOException, RocksDBException, CorruptRow;
  }

  /** Tries once more without the ballast if there was no room after all, as quotas have it. */
  <T> T giveUpFor(Attempt<T> attempt) throws IOException, RocksDBException, CorruptRow {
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
