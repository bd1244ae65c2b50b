package io.oncefs.storage.rocksdb.extent;

import io.oncefs.common.ChunkId;
import io.oncefs.storage.rocksdb.database.Database;
import io.oncefs.storage.rocksdb.disk.ReadErrors;
import io.oncefs.storage.rocksdb.format.CorruptRow;
import io.oncefs.storage.rocksdb.format.Keys;
import java.util.Arrays;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** The rows of the family "bulk", as they are now. */
public final class ExtentRows {
  /** Behind the end of any file. */
  static final long UNKNOWN = Long.MAX_VALUE / 2;

  private final Database database;

  public ExtentRows(Database database) {
    this.database = database;
  }

  /**
   * Where the last extent of the chunk ends in its file; 0 if it has none, {@link #UNKNOWN} if its
   * row is damaged: whoever reads there will say so.
   */
  public long end(ChunkId chunk) throws RocksDBException {
    try (RocksIterator rows = database.rocks().newIterator(database.bulk(), database.reads())) {
      rows.seekForPrev(Keys.end(chunk));
      rows.status();
      boolean here = rows.isValid() && Keys.chunkOf(rows.key()) == chunk.value();
      return here ? Extent.read(rows.key(), rows.value()).end() : 0;
    } catch (CorruptRow damaged) {
      return UNKNOWN;
    } catch (RocksDBException unreadable) {
      if (ReadErrors.isDamage(unreadable)) {
        return UNKNOWN;
      }
      throw unreadable;
    }
  }

  /** All there are now. Where a row is damaged, they are not complete. */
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
      all.giveUp();
    } catch (RocksDBException unreadable) {
      // Maybe of another row, even of another chunk: who looks for one row sees whether it is that.
      if (!ReadErrors.isDamage(unreadable)) {
        throw unreadable;
      }
      all.giveUp();
    }
    return all;
  }

  /** Whether this is still the row of that key. */
  boolean isStill(byte[] key, byte[] row) throws RocksDBException {
    return Arrays.equals(row, database.rocks().get(database.bulk(), database.reads(), key));
  }
}
