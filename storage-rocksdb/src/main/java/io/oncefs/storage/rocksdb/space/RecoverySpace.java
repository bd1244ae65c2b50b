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
  /** For what RocksDB notes down beside the rows. */
  private static final long NOTES_BYTES = 4 << 20;

  private RecoverySpace() {}

  /**
   * Gives up as much of the ballast as a start lacks.
   *
   * @throws StoreUnusable if that is not enough; nothing was written or given up
   */
  static void make(Path directory, Id128 store, Ballast ballast)
      throws IOException, RocksDBException, CorruptRow {
    if (!isScarce(directory)) {
      return;
    }
    long needed = NOTES_BYTES + JournalRecovery.segmentContentBytesMax(journal(directory), store);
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

  /** Whether tables of the whole journal, as large as its files, might not find room beside it. */
  static boolean isScarce(Path directory) throws IOException {
    long bytes = 0;
    if (Files.isDirectory(journal(directory))) {
      try (Stream<Path> files = Files.list(journal(directory))) {
        for (Path each : (Iterable<Path>) files::iterator) {
          bytes += Files.size(each);
        }
      }
    }
    return bytes > 0 && freeBytes(directory) < NOTES_BYTES + bytes;
  }

  private static long freeBytes(Path directory) throws IOException {
    return Files.getFileStore(directory).getUsableSpace();
  }

  private static Path journal(Path directory) {
    return directory.resolve(OpenedDatabase.JOURNAL);
  }
}
