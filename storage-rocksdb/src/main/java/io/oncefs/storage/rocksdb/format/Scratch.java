package io.oncefs.storage.rocksdb.format;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The buffers that one thread uses while it encodes a unit or reads bytes. */
public final class Scratch {
  final ByteBuffer key = ByteBuffer.allocate(Keys.PLACE_BYTES);

  /** A direct buffer, because files are read into it. */
  public final ByteBuffer value = ByteBuffer.allocateDirect(Pieces.STORED_BYTES_MAX);

  public final byte[] piece = new byte[Pieces.STORED_BYTES_MAX];
  public final byte[] place = new byte[Keys.PLACE_BYTES];
  public final CRC32C crc = new CRC32C();
}
