package io.oncefs.storage.rocksdb.space;

import io.oncefs.chunk.store.StoreUnusable;
import io.oncefs.common.Id128;
import io.oncefs.storage.rocksdb.format.CorruptRow;
import io.oncefs.storage.rocksdb.journal.JournalRecovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;

/**
 * Checks that the disk has room to replay the journal into tables. If there is not enough for all
 * segments, each is deleted as soon as it is replayed, so room for one is enough.
 */
final class RecoverySpace {
  /** The space for RocksDB's own metadata. */
  private static final long METADATA_BYTES = 4 << 20;

  private RecoverySpace() {}

  /**
   * Shrinks the ballast as far as the recovery needs.
   *
   * @throws StoreUnusable if that would not be enough; nothing was changed
   */
  static void ensure(Path directory, Id128 store, Ballast ballast)
      throws IOException, RocksDBException, CorruptRow {
    if (!isScarce(directory)) {
      return;
    }
    long needed =
        METADATA_BYTES + JournalRecovery.segmentContentBytesMax(journal(directory), store);
    long free = freeBytes(directory) + ballast.bytes();
    if (free < needed) {
      throw new StoreUnusable(
          "the disk of "
              + directory
              + " is full: starting needs "
              + needed
              + " bytes, and "
              + free
              + " are free. Make room on it and start again",
          null);
    }
    ballast.makeRoomToStart(needed);
  }

  /** Whether the disk may lack the space for tables as large as the whole journal. */
  static boolean isScarce(Path directory) throws IOException {
    long bytes = 0;
    if (Files.isDirectory(journal(directory))) {
      try (Stream<Path> files = Files.list(journal(directory))) {
        for (Path each : (Iterable<Path>) files::iterator) {
          bytes += Files.size(each);
        }
      }
    }
    return bytes > 0 && freeBytes(directory) < METADATA_BYTES + bytes;
  }

  private static long freeBytes(Path directory) throws IOException {
    return Files.getFileStore(directory).getUsableSpace();
  }

  private static Path journal(Path directory) {
    return directory.resolve(OpenedDatabase.JOURNAL);
  }
}
