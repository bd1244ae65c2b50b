package io.oncefs.storage.rocksdb.extent;

import io.oncefs.chunk.store.StoreDamaged;
import io.oncefs.common.ChunkId;
import io.oncefs.protocol.FileRun;
import io.oncefs.storage.rocksdb.disk.OpenFileCache;
import io.oncefs.storage.rocksdb.format.Pieces;
import io.oncefs.storage.rocksdb.format.Scratch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Finds a contiguous range of a chunk's file that can be sent without copying. Its CRC32C is
 * derived from the stored checksums, and the receiver verifies it. Only partly requested pieces are
 * read and verified here.
 */
final class ZeroCopyReader {
  private final OpenFileCache.Entry file;
  private final ChunkId chunk;
  private final Scratch scratch;
  private long position;
  private int length;
  private int crc32c;

  private ZeroCopyReader(OpenFileCache.Entry file, ChunkId chunk, Scratch scratch) {
    this.file = file;
    this.chunk = chunk;
    this.scratch = scratch;
  }

  /**
   * Returns the range, or null if its first byte is not in the file or any damage is seen.
   *
   * @param extents the chunk's extents
   */
  static @Nullable FileRun lend(
      ChunkFiles files,
      ExtentCursor extents,
      ChunkId chunk,
      long offset,
      int wanted,
      Scratch scratch)
      throws RocksDBException, StoreDamaged, IOException {
    extents.seek(offset);
    OpenFileCache.Entry file = extents.isValid() ? files.take(chunk) : null;
    if (file == null) {
      return null;
    }
    ZeroCopyReader reader = new ZeroCopyReader(file, chunk, scratch);
    boolean lent = false;
    try {
      lent =
          reader.find(extents, offset, wanted)
              && reader.length > 0
              && files.pageCache().load(file.file(), reader.position, reader.length);
    } finally {
      if (!lent) {
        files.giveBack(file);
      }
    }
    return lent ? reader.run(files) : null;
  }

  private FileRun run(ChunkFiles files) {
    return new PinnedFileRun(files, file, position, length, crc32c);
  }

  /** Extends the range while the extents are contiguous in both the chunk and its file. */
  private boolean find(ExtentCursor extents, long offset, int wanted)
      throws RocksDBException, StoreDamaged, IOException {
    while (length < wanted && extents.isValid()) {
      Extent extent = extents.extent();
      long from = offset + length - extents.start();
      boolean follows = from >= 0 && from < extent.length();
      if (!follows || (length > 0 && extent.position() + from != position + length)) {
        return true;
      }
      if (length == 0) {
        position = extent.position() + from;
      }
      int count = (int) Math.min(extent.length() - from, wanted - length);
      if (!add(extent, extents.start(), (int) from, count)) {
        return false;
      }
      extents.next();
    }
    return true;
  }

  /** Adds bytes of an extent. Returns false if a piece that had to be read fails its checksum. */
  private boolean add(Extent extent, long start, int from, int count) throws IOException {
    int end = from + count;
    for (int at = from / Pieces.BYTES_MAX * Pieces.BYTES_MAX; at < end; at += Pieces.BYTES_MAX) {
      int piece = Math.min(Pieces.BYTES_MAX, extent.length() - at);
      int check = extent.checksum(at / Pieces.BYTES_MAX);
      if (at >= from && at + piece <= end) {
        int key = Pieces.keyCrc(chunk, start + at, scratch);
        add(CrcCombiner.second(key, check, piece), piece);
      } else if (!addPart(extent.position() + at, start + at, piece, check, from - at, end - at)) {
        return false;
      }
    }
    return true;
  }

  private boolean addPart(long at, long offset, int piece, int check, int from, int end)
      throws IOException {
    ByteBuffer bytes = scratch.value.clear().limit(piece);
    if (!ChunkFiles.fill(file.file(), at, bytes)
        || Pieces.crc(chunk, offset, bytes.flip(), scratch) != check) {
      return false;
    }
    bytes.limit(Math.min(piece, end)).position(Math.max(0, from));
    int count = bytes.remaining();
    scratch.crc.reset();
    scratch.crc.update(bytes);
    add((int) scratch.crc.getValue(), count);
    return true;
  }

  private void add(int crc, int count) {
    crc32c = CrcCombiner.joined(crc32c, crc, count);
    length += count;
  }
}
