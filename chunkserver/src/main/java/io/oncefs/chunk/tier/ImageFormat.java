package io.oncefs.chunk.tier;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Limits;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.tier.FrameIndex;
import io.oncefs.protocol.tier.ImageFooter;
import io.oncefs.protocol.tier.ImageId;
import java.nio.ByteBuffer;

/**
 * Defines the key of an image and the trailer that ends it.
 *
 * <pre>
 * image   := payload page* firstBatch writers footer trailer
 * trailer := footerLength:int32 footerCrc32c:int32 version:int32 "OnceFSim"
 * framed  := frame* index trailer
 * </pre>
 */
final class ImageFormat {
  /** The version of an image that begins with the chunk's bytes. */
  static final int PLAIN = 1;

  /** The version of an image whose frames hold a plain one, compressed or encrypted. */
  static final int FRAMED = 2;

  static final int TRAILER_BYTES = 20;
  private static final long MAGIC = 0x4F6E_6365_4653_696DL;

  /** Enough for 20 GiB in frames of the usual size. */
  private static final int INDEX_BYTES_MAX = 256 << 10;

  /** What a trailer says about the footer or the index before it. */
  record Trailer(int version, ImageFooter.Section section) {}

  private ImageFormat() {}

  /** Returns what the keys of a cluster's objects start with. */
  static String directory(ClusterId cluster) {
    return cluster + "/";
  }

  static String key(ClusterId cluster, ImageId id) {
    return directory(cluster) + id.name();
  }

  /** Returns where each frame starts, followed by where the index does. */
  static long[] offsetsOf(FrameIndex index) {
    long[] offsets = new long[index.lengths().size() + 1];
    for (int frame = 1; frame < offsets.length; frame++) {
      offsets[frame] = offsets[frame - 1] + FrameCipher.storedLength(index, frame - 1);
    }
    return offsets;
  }

  static Slice trailer(Slice footer, int version) {
    return Slice.of(
        ByteBuffer.allocate(TRAILER_BYTES)
            .putInt(footer.length())
            .putInt(footer.crc32c())
            .putInt(version)
            .putLong(MAGIC)
            .array());
  }

  /** Reads the trailer that ends at an offset. */
  static Trailer readTrailer(ImageLocation image, long end, Slice trailer) throws ImageDamaged {
    ByteBuffer fields = trailer.buffer();
    int length = fields.getInt();
    int crc32c = fields.getInt();
    int version = fields.getInt();
    long offset = end - TRAILER_BYTES - length;
    if (fields.getLong() != MAGIC
        || length < 1
        || length > (version == FRAMED ? INDEX_BYTES_MAX : Limits.MESSAGE_BYTES_MAX)
        || offset < 0) {
      throw new ImageDamaged(image, "has a damaged trailer");
    } else if (version != PLAIN && version != FRAMED) {
      throw new ImageDamaged(image, "has the unknown format " + version);
    }
    return new Trailer(version, new ImageFooter.Section(offset, length, crc32c));
  }
}
