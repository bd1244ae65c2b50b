package io.oncefs.chunk.tier;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.tier.ImageFooter;
import io.oncefs.protocol.tier.ImageId;
import java.nio.ByteBuffer;

/**
 * Defines the key of an image and the trailer that ends it.
 *
 * <pre>
 * image   := payload page* firstBatch writers footer trailer
 * trailer := footerLength:int32 footerCrc32c:int32 version:int32 "OnceFSim"
 * </pre>
 */
final class ImageFormat {
  static final int VERSION = 1;
  static final int TRAILER_BYTES = 20;
  private static final long MAGIC = 0x4F6E_6365_4653_696DL;

  private ImageFormat() {}

  /** Returns what the keys of a cluster's objects start with. */
  static String directory(ClusterId cluster) {
    return cluster + "/";
  }

  static String key(ClusterId cluster, ImageId id) {
    return directory(cluster) + id.name();
  }

  static Slice trailer(Slice footer) {
    return Slice.of(
        ByteBuffer.allocate(TRAILER_BYTES)
            .putInt(footer.length())
            .putInt(footer.crc32c())
            .putInt(VERSION)
            .putLong(MAGIC)
            .array());
  }

  /** Returns the section of the footer that a trailer describes. */
  static ImageFooter.Section footer(ImageLocation image, Slice trailer) throws ImageDamaged {
    ByteBuffer fields = trailer.buffer();
    int length = fields.getInt();
    int crc32c = fields.getInt();
    int version = fields.getInt();
    long offset = image.bytes() - TRAILER_BYTES - length;
    if (fields.getLong() != MAGIC
        || length < 1
        || length > Limits.MESSAGE_BYTES_MAX
        || offset < 0) {
      throw new ImageDamaged(image, "has a damaged trailer");
    } else if (version != VERSION) {
      throw new ImageDamaged(image, "has the unknown format " + version);
    }
    return new ImageFooter.Section(offset, length, crc32c);
  }
}
