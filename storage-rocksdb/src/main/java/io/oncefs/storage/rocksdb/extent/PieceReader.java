package io.oncefs.storage.rocksdb.extent;

import io.oncefs.chunk.store.ReadFailed;
import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Slice;
import io.oncefs.storage.rocksdb.buffer.BufferedChunk;
import io.oncefs.storage.rocksdb.buffer.WriteBuffer;
import io.oncefs.storage.rocksdb.database.Database;
import io.oncefs.storage.rocksdb.format.Keys;
import io.oncefs.storage.rocksdb.format.Pieces;
import io.oncefs.storage.rocksdb.format.Scratch;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * One read of a range. It verifies each piece and copies it once. The bytes may be in the write
 * buffer, in rows or in the chunk's file, and only a lookup tells where.
 */
final class PieceReader implements AutoCloseable {
  /** A read of at least this size counts as a scan. */
  private static final int SCAN_BYTES_MIN = 256 << 10;

  /** Limits the pieces that a seek steps over. */
  private static final int STEPS_MAX = 4;

  private final Database database;
  private final ChunkFiles files;
  private final WriteBuffer buffer;
  private final @Nullable ExtentCache extents;
  private final ChunkId chunk;
  private final Scratch scratch;
  private final byte[] out;
  private final int wanted;
  private final long offset;
  private int filled;
  private boolean inBulk;

  private @Nullable RocksIterator pieceRows;
  private @Nullable ExtentReader extentReader;

  /**
   * @param extents the extent cache, or null to read the rows
   * @param inBulk whether to look in the chunk's file first
   */
  PieceReader(
      Database database,
      ChunkFiles files,
      WriteBuffer buffer,
      @Nullable ExtentCache extents,
      ChunkId chunk,
      long offset,
      int wanted,
      boolean inBulk,
      Scratch scratch) {
    this.inBulk = inBulk;
    this.database = database;
    this.files = files;
    this.buffer = buffer;
    this.extents = extents;
    this.chunk = chunk;
    this.offset = offset;
    this.wanted = wanted;
    this.scratch = scratch;
    this.out = new byte[wanted + Pieces.CRC_BYTES];
  }

  /** Returns the bytes up to the end of the range, or up to the first gap. */
  Slice read() throws ReadFailed, StoreDamaged, RocksDBException {
    boolean found = true;
    while (filled < wanted && found) {
      // Try the buffer first: bytes leave it only after they are in the file or the rows.
      found = takeBuffered() || takeRun();
      if (!found) {
        inBulk = !inBulk;
        found = takeRun();
      }
    }
    return Slice.of(out, 0, filled);
  }

  /** Whether the last lookup was in the chunk's file. */
  boolean endedInBulk() {
    return inBulk;
  }

  private boolean takeBuffered() {
    BufferedChunk buffered = buffer.of(chunk);
    int count = buffered == null ? 0 : buffered.read(offset + filled, out, filled, wanted - filled);
    filled += count;
    return count > 0;
  }

  private boolean takeRun() throws ReadFailed, StoreDamaged, RocksDBException {
    return inBulk ? takeExtents() : takePieces(pieces());
  }

  private boolean takeExtents() throws ReadFailed, StoreDamaged, RocksDBException {
    ExtentReader opened = extentReader;
    if (opened == null) {
      // A scan bypasses the cache, so that verifying a chunk also verifies its rows.
      ChunkExtents known = isScan() || extents == null ? null : extents.of(chunk);
      opened = new ExtentReader(database, files, chunk, known, scratch, options());
      extentReader = opened;
    }
    int count = opened.read(offset + filled, out, filled, wanted - filled);
    filled += count;
    return count > 0;
  }

  private RocksIterator pieces() {
    RocksIterator opened = pieceRows;
    if (opened == null) {
      opened = database.rocks().newIterator(database.pieces(), options());
      pieceRows = opened;
    }
    return opened;
  }

  private ReadOptions options() {
    return isScan() ? database.scans() : database.reads();
  }

  private boolean isScan() {
    return wanted >= SCAN_BYTES_MIN;
  }

  /** Copies contiguous pieces, and returns whether there were any. */
  private boolean takePieces(RocksIterator pieces) throws StoreDamaged, RocksDBException {
    int before = filled;
    seek(pieces);
    while (isInChunk(pieces) && take(pieces) && filled < wanted) {
      pieces.next();
    }
    pieces.status();
    return filled > before;
  }

  /**
   * Moves to the piece that holds the next byte, if there is one. It seeks forwards from the
   * earliest possible start, because a backward seek makes RocksDB reverse its iterator in every
   * table. If the pieces are so small that many would be stepped over, it seeks backwards after
   * all.
   */
  private void seek(RocksIterator pieces) {
    long next = offset + filled;
    pieces.seek(Keys.place(chunk, Math.max(0, next - Pieces.BYTES_MAX + 1)));
    for (int steps = 0; isInChunk(pieces) && endOf(pieces) <= next; steps++) {
      if (steps == STEPS_MAX) {
        pieces.seekForPrev(Keys.place(chunk, next));
        return;
      }
      pieces.next();
    }
  }

  private long endOf(RocksIterator pieces) {
    return Keys.numberOf(scratch.place) + pieces.value(scratch.piece, 0, 0) - Pieces.CRC_BYTES;
  }

  private boolean isInChunk(RocksIterator pieces) {
    return pieces.isValid()
        && pieces.key(scratch.place) == Keys.PLACE_BYTES
        && Keys.chunkOf(scratch.place) == chunk.value();
  }

  /** Copies from the current piece, if that holds the next byte. */
  private boolean take(RocksIterator pieces) throws StoreDamaged {
    long start = Keys.numberOf(scratch.place);
    if (start > offset + filled) {
      return false;
    }
    int room = out.length - filled;
    if (start == offset + filled) {
      // Copy straight into the result if the whole piece fits.
      int stored = pieces.value(out, filled, room);
      if (stored <= room) {
        verify(out, filled, stored);
        filled += stored - Pieces.CRC_BYTES;
        return true;
      }
    }
    int stored = pieces.value(scratch.piece, 0, scratch.piece.length);
    verify(scratch.piece, 0, stored);
    long skip = offset + filled - start;
    long rest = stored - Pieces.CRC_BYTES - skip;
    if (rest <= 0) {
      return false;
    }
    int count = (int) Math.min(rest, wanted - filled);
    System.arraycopy(scratch.piece, (int) skip, out, filled, count);
    filled += count;
    return true;
  }

  private void verify(byte[] bytes, int at, int stored) throws StoreDamaged {
    if (!Pieces.isIntact(scratch.place, bytes, at, stored, scratch.crc)) {
      throw new StoreDamaged(
          chunk, Keys.numberOf(scratch.place), "its bytes do not match their checksum", null);
    }
  }

  @Override
  public void close() {
    if (pieceRows != null) {
      pieceRows.close();
    }
    if (extentReader != null) {
      extentReader.close();
    }
  }
}
