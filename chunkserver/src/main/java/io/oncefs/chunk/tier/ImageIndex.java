package io.oncefs.chunk.tier;

import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.ImageFooter;
import io.oncefs.protocol.tier.ImageFooter.Section;
import io.oncefs.wire.codec.ImageCodec;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The parts at the end of an image that say where its other parts are.
 *
 * @param frames null for an image of format 1
 */
record ImageIndex(ImageFooter footer, @Nullable FrameReader frames) {
  /**
   * The first download takes this much from the end of the image, which usually includes the
   * footer.
   */
  private static final int TAIL_BYTES = 32 << 10;

  /** The section before a trailer, checked against its checksum. */
  private record Last(int version, long offset, Slice bytes) {}

  /**
   * Reads the index, and checks that it is that of the chunk. If the masters know that the image is
   * compressed or encrypted, it must be stored exactly so.
   *
   * @param keyring null to accept only format 1
   */
  static ImageIndex read(ImageLocation image, ImageReader.Source stored, @Nullable Keyring keyring)
      throws IOException {
    Last last = readLast(image, stored, image.bytes());
    FrameReader frames = keyring == null ? null : framesOf(image, last, keyring);
    ImageEncoding logged = image.encoding();
    if (logged.known() && !logged.isPlain() && !logged.equals(encodingOf(frames))) {
      throw new ImageDamaged(image, "is not compressed and encrypted as the masters have logged");
    } else if (frames != null) {
      last =
          readLast(
              image,
              (offset, length) -> frames.download(stored, offset, length).get(offset, length),
              frames.index().innerBytes());
    }
    if (last.version() != ImageFormat.PLAIN) {
      throw new ImageDamaged(image, "has the unexpected format " + last.version());
    }
    return new ImageIndex(footerOf(image, last.bytes()), frames);
  }

  /** Returns how an image says that it is stored. This needs no key. */
  static ImageEncoding describe(ImageLocation image, ImageReader.Source stored, Keyring keyring)
      throws IOException {
    return encodingOf(framesOf(image, readLast(image, stored, image.bytes()), keyring));
  }

  private static ImageEncoding encodingOf(@Nullable FrameReader frames) {
    return frames == null ? ImageEncoding.PLAIN : frames.index().encoding();
  }

  private static @Nullable FrameReader framesOf(ImageLocation image, Last last, Keyring keyring)
      throws ImageDamaged {
    return last.version() == ImageFormat.FRAMED
        ? new FrameReader(image, keyring, Slice.of(last.bytes().toBytes()), last.offset())
        : null;
  }

  private static Last readLast(ImageLocation image, ImageReader.Source source, long size)
      throws IOException {
    if (size < ImageFormat.TRAILER_BYTES) {
      throw new ImageDamaged(image, "is too short");
    }
    long tailOffset = Math.max(0, size - TAIL_BYTES);
    Slice tail = ImageReader.exactly(image, source, tailOffset, (int) (size - tailOffset));
    ImageFormat.Trailer trailer =
        ImageFormat.readTrailer(
            image,
            size,
            tail.slice(tail.length() - ImageFormat.TRAILER_BYTES, ImageFormat.TRAILER_BYTES));
    Section section = trailer.section();
    Slice bytes =
        section.offset() < tailOffset
            ? ImageReader.exactly(image, source, section.offset(), section.length())
            : tail.slice((int) (section.offset() - tailOffset), section.length());
    return new Last(
        trailer.version(), section.offset(), ImageReader.checked(image, section, bytes));
  }

  private static ImageFooter footerOf(ImageLocation image, Slice bytes) throws ImageDamaged {
    ImageFooter found = ImageReader.decode(image, ImageCodec::readFooter, bytes);
    boolean sealKnown = !image.sealedAt().equals(Position.ZERO);
    if (!found.chunk().equals(image.id().chunk())
        || (sealKnown && !found.sealedAt().equals(image.sealedAt()))) {
      throw new ImageDamaged(
          image,
          "holds "
              + found.chunk()
              + " up to "
              + found.sealedAt()
              + ", which is not the logged seal");
    }
    return found;
  }
}
