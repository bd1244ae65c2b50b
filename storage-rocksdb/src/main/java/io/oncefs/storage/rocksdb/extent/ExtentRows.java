package io.oncefs.storage.rocksdb.extent;

import io.oncefs.common.ChunkId;
import io.oncefs.storage.rocksdb.database.Database;
import io.oncefs.storage.rocksdb.disk.ReadErrors;
import io.oncefs.storage.rocksdb.format.CorruptRow;
import io.oncefs.storage.rocksdb.format.Keys;
import java.util.Arrays;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Reads the current extent rows. */
public final class ExtentRows {
  /** A position beyond the end of any file. */
  static final long UNKNOWN = Long.MAX_VALUE / 2;

  private final Database database;

  public ExtentRows(Database database) {
    this.database = database;
  }

  /**
   * Returns the file position after the chunk's last extent, or 0 if it has none. Returns {@link
   * #UNKNOWN} if the row is damaged, which a later read reports.
   */
  public long end(ChunkId chunk) throws RocksDBException {
    try (RocksIterator rows = database.rocks().newIterator(database.bulk(), database.reads())) {
      rows.seekForPrev(Keys.end(chunk));
      rows.status();
      boolean found = rows.isValid() && Keys.chunkOf(rows.key()) == chunk.value();
      return found ? Extent.read(rows.key(), rows.value()).end() : 0;
    } catch (CorruptRow damaged) {
      return UNKNOWN;
    } catch (RocksDBException unreadable) {
      if (ReadErrors.isDamage(unreadable)) {
        return UNKNOWN;
      }
      throw unreadable;
    }
  }

  /** Returns all extents of the chunk. The result is incomplete if a row is damaged. */
  public ChunkExtents all(ChunkId chunk) throws RocksDBException {
    ChunkExtents all = new ChunkExtents();
    try (RocksIterator rows = database.rocks().newIterator(database.bulk(), database.reads())) {
      boolean more = true;
      for (rows.seek(Keys.place(chunk, 0)); more && rows.isValid(); rows.next()) {
        byte[] key = rows.key();
        more =
            Keys.chunkOf(key) == chunk.value()
                && all.add(Keys.numberOf(key), Extent.read(key, rows.value()));
      }
      rows.status();
    } catch (CorruptRow damaged) {
      all.markIncomplete();
    } catch (RocksDBException unreadable) {
      // The damage may be in another row, or another chunk. A lookup of one row will tell.
      if (!ReadErrors.isDamage(unreadable)) {
        throw unreadable;
      }
      all.markIncomplete();
    }
    return all;
  }

  /** Whether the key still has this value. */
  boolean isCurrent(byte[] key, byte[] row) throws RocksDBException {
    return Arrays.equals(row, database.rocks().get(database.bulk(), database.reads(), key));
  }
}
