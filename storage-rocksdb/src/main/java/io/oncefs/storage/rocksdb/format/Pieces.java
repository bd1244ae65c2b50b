package io.oncefs.storage.rocksdb.format;

import io.oncefs.common.ChunkId;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Checksums payload in pieces, so that a small read of a large record need not fetch and verify
 * megabytes. With pieces of 16 KiB, a random 4 KiB read takes a quarter of the time that it takes
 * with 64 KiB, and a long read is no slower.
 *
 * <pre>
 * piece = 1*16384octet crc     crc: 4 octets, crc32c of the key and the bytes
 * </pre>
 *
 * <p>RocksDB has its own checksums. This one is end to end, and also detects a piece under the
 * wrong key.
 */
public final class Pieces {
  public static final int BYTES_MAX = 16 << 10;
  public static final int CRC_BYTES = 4;
  static final int STORED_BYTES_MAX = BYTES_MAX + CRC_BYTES;

  private Pieces() {}

  /** Returns the checksum of a piece at this chunk offset, and leaves its key in the scratch. */
  public static int crc(
      ChunkId chunk, long offset, byte[] bytes, int at, int count, Scratch scratch) {
    return crc(chunk, offset, ByteBuffer.wrap(bytes, at, count), scratch);
  }

  /** Returns the checksum of the piece in the buffer's remaining bytes, and consumes them. */
  public static int crc(ChunkId chunk, long offset, ByteBuffer bytes, Scratch scratch) {
    beginWithKey(chunk, offset, scratch);
    scratch.crc.update(bytes);
    return (int) scratch.crc.getValue();
  }

  /** Returns the checksum of the key alone, with which a piece's checksum begins. */
  public static int keyCrc(ChunkId chunk, long offset, Scratch scratch) {
    beginWithKey(chunk, offset, scratch);
    return (int) scratch.crc.getValue();
  }

  private static void beginWithKey(ChunkId chunk, long offset, Scratch scratch) {
    ByteBuffer key = scratch.key.clear();
    key.putLong(chunk.value()).putInt(Math.toIntExact(offset)).flip();
    scratch.crc.reset();
    scratch.crc.update(key);
  }

  /** Whether the {@code stored} bytes from {@code at} on are an intact piece of this key. */
  public static boolean isIntact(byte[] key, byte[] bytes, int at, int stored, CRC32C crc) {
    int end = at + stored - CRC_BYTES;
    if (stored <= CRC_BYTES || stored > STORED_BYTES_MAX) {
      return false;
    }
    crc.reset();
    crc.update(key, 0, key.length);
    crc.update(bytes, at, stored - CRC_BYTES);
    return ByteBuffer.wrap(bytes).getInt(end) == (int) crc.getValue();
  }
}
