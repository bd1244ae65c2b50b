package io.oncefs.storage.rocksdb.extent;

import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.common.ChunkId;
import io.oncefs.storage.rocksdb.database.Database;
import io.oncefs.storage.rocksdb.disk.ReadErrors;
import io.oncefs.storage.rocksdb.format.Pieces;
import io.oncefs.storage.rocksdb.format.Scratch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;

/**
 * Reads and verifies bytes from one chunk's file. If the file is cut or deleted meanwhile, together
 * with its rows, the read ends early.
 */
final class ExtentReader implements AutoCloseable {
  private static final String MISMATCH = "its bytes do not match their checksum";

  private final Database database;
  private final ChunkFiles files;
  private final ChunkId chunk;
  private final Scratch scratch;
  private final ReadOptions options;

  private @Nullable ChunkExtents cached;
  private @Nullable StoredExtentCursor rows;

  /**
   * @param cached the chunk's extents, if they are in memory
   */
  ExtentReader(
      Database database,
      ChunkFiles files,
      ChunkId chunk,
      @Nullable ChunkExtents cached,
      Scratch scratch,
      ReadOptions options) {
    this.database = database;
    this.files = files;
    this.chunk = chunk;
    this.cached = cached;
    this.scratch = scratch;
    this.options = options;
  }

  /**
   * Copies bytes from a chunk offset, as far as the extents are contiguous.
   *
   * @return the number of bytes, or 0 if no extent has the first one
   */
  int read(long offset, byte[] out, int at, int wanted)
      throws ReadFailed, StoreDamaged, RocksDBException {
    ChunkExtents inMemory = cached;
    if (inMemory != null) {
      Run run = new Run(new CachedExtentCursor(inMemory), offset, out, at);
      if (run.copy(wanted)) {
        return run.filled;
      }
      // The bytes were erased meanwhile or are damaged. The rows tell which.
      cached = null;
    }
    StoredExtentCursor cursor = rows();
    Run run = new Run(cursor, offset, out, at);
    if (!run.copy(wanted) && cursor.isCurrent()) {
      throw new StoreDamaged(chunk, offset + run.filled, MISMATCH, null);
    }
    return run.filled;
  }

  private StoredExtentCursor rows() {
    StoredExtentCursor opened = rows;
    if (opened == null) {
      opened = new StoredExtentCursor(database, chunk, options);
      rows = opened;
    }
    return opened;
  }

  /** One read across contiguous extents. */
  private final class Run {
    private final ExtentCursor extents;
    private final long offset;
    private final byte[] out;
    private final int at;
    private int filled;

    Run(ExtentCursor extents, long offset, byte[] out, int at) {
      this.extents = extents;
      this.offset = offset;
      this.out = out;
      this.at = at;
    }

    /** Returns false if bytes are missing or damaged, and leaves the cursor on their extent. */
    boolean copy(int wanted) throws ReadFailed, StoreDamaged, RocksDBException {
      extents.seek(offset);
      while (extents.isValid()) {
        long start = extents.start();
        Extent extent = extents.extent();
        long from = offset + filled - start;
        if (from < 0 || from >= extent.length()) {
          return true;
        }
        int count = (int) Math.min(extent.length() - from, wanted - filled);
        if (!fetch(extent, start, (int) from, out, at + filled, count)) {
          return false;
        }
        filled += count;
        if (filled == wanted) {
          return true;
        }
        extents.next();
      }
      return true;
    }
  }

  /** Reads whole pieces straight into the result, and partial ones through the scratch buffer. */
  private boolean fetch(Extent extent, long start, int from, byte[] out, int at, int count)
      throws ReadFailed, StoreDamaged {
    int done = 0;
    while (done < count) {
      int first = (from + done) / Pieces.BYTES_MAX;
      int begin = first * Pieces.BYTES_MAX;
      int skip = from + done - begin;
      int whole = skip > 0 ? 0 : wholePieces(extent, begin, count - done);
      boolean intact;
      if (whole > 0) {
        intact = fetch(extent, start, begin, ByteBuffer.wrap(out, at + done, whole));
        done += whole;
      } else {
        int length = Math.min(Pieces.BYTES_MAX, extent.length() - begin);
        ByteBuffer piece = scratch.value.clear().limit(length);
        intact = fetch(extent, start, begin, piece);
        int part = Math.min(length - skip, count - done);
        piece.get(skip, out, at + done, part);
        done += part;
      }
      if (!intact) {
        return false;
      }
    }
    return true;
  }

  /** Returns how many of the wanted bytes from {@code begin} on form whole pieces. */
  private static int wholePieces(Extent extent, int begin, int wanted) {
    return begin + wanted == extent.length()
        ? wanted
        : wanted / Pieces.BYTES_MAX * Pieces.BYTES_MAX;
  }

  /** Reads consecutive pieces, and returns whether they match their checksums. */
  private boolean fetch(Extent extent, long start, int begin, ByteBuffer to)
      throws ReadFailed, StoreDamaged {
    int at = to.position();
    int count = to.remaining();
    try {
      if (!files.read(chunk, extent.position() + begin, to)) {
        return false;
      }
    } catch (IOException unreadable) {
      throw ReadErrors.damage(chunk, start + begin, MISMATCH, unreadable);
    }
    for (int done = 0; done < count; done += Pieces.BYTES_MAX) {
      int length = Math.min(Pieces.BYTES_MAX, count - done);
      to.limit(at + done + length).position(at + done);
      int crc = Pieces.crc(chunk, start + begin + done, to, scratch);
      if (crc != extent.checksum((begin + done) / Pieces.BYTES_MAX)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void close() {
    if (rows != null) {
      rows.close();
    }
  }
}
