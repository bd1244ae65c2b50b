package io.oncefs.chunk.tier;

import io.oncefs.common.Slice;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.tier.FrameIndex;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.wire.codec.ImageCodec;
import io.oncefs.wire.codec.MalformedMessage;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the image of format 1 that the frames of one of format 2 hold. Thread-safe. */
final class FrameReader {
  /** How long a data key is kept, which is also how long a destroyed key may still work. */
  private static final long KEY_NANOS = 10_000_000_000L;

  private final ImageLocation image;
  private final Keyring keyring;
  private final Slice indexBytes;
  private final FrameIndex index;
  private final long[] offsets;
  private volatile @Nullable Unlocked unlocked;

  private record Unlocked(FrameCipher cipher, long sinceNanos) {}

  /**
   * @param indexOffset where the index starts in the image
   */
  FrameReader(ImageLocation image, Keyring keyring, Slice indexBytes, long indexOffset)
      throws ImageDamaged {
    this.image = image;
    this.keyring = keyring;
    this.indexBytes = indexBytes;
    try {
      this.index = ImageCodec.readFrameIndex(indexBytes);
    } catch (MalformedMessage malformed) {
      throw new ImageDamaged(image, "cannot be decoded: " + malformed.getMessage());
    }
    this.offsets = ImageFormat.offsetsOf(index);
    if (offsets[offsets.length - 1] != indexOffset) {
      throw new ImageDamaged(image, "does not have the frames that its index lists");
    }
  }

  FrameIndex index() {
    return index;
  }

  /** Whether it can be read without a call to the key service. */
  boolean isUnlocked() {
    Unlocked last = unlocked;
    return index.encoding().key() == null
        || (last != null && keyring.clock().nanos() - last.sinceNanos() < KEY_NANOS);
  }

  /** Returns the cipher, or null if the image is not encrypted. */
  @Nullable FrameCipher unlock() throws KeyService.KeyUnavailable {
    KeyVersion key = index.encoding().key();
    if (key == null) {
      return null;
    } else if (!isUnlocked()) {
      long now = keyring.clock().nanos();
      unlocked =
          new Unlocked(
              new FrameCipher(
                  keyring.service().unwrap(key, index.wrappedKey()),
                  keyring.cluster(),
                  image.id(),
                  indexBytes),
              now);
    }
    return Objects.requireNonNull(unlocked).cipher();
  }

  /**
   * Downloads the frames that hold a range of the inner image, and returns a source of any part of
   * that range.
   */
  ImageReader.Source download(ImageReader.Source stored, long offset, int length)
      throws IOException {
    if (offset > index.innerBytes() - length) {
      throw new ImageDamaged(image, "has a section beyond its end");
    }
    FrameCipher cipher = unlock();
    long from = offsets[frameAt(offset)];
    int count = (int) (offsets[frameAt(offset + length - 1) + 1] - from);
    Slice frames = stored.get(from, count);
    if (frames.length() != count) {
      throw new ImageDamaged(image, "is missing or too short");
    }
    return (at, wanted) -> decode(frames, from, cipher, at, wanted);
  }

  private int frameAt(long offset) {
    return (int) (offset / index.frameBytes());
  }

  private Slice decode(
      Slice frames, long framesOffset, @Nullable FrameCipher cipher, long offset, int length)
      throws IOException {
    byte[] into = new byte[length];
    for (int done = 0; done < length; ) {
      int frame = frameAt(offset + done);
      Slice stored =
          frames.slice(
              (int) (offsets[frame] - framesOffset), FrameCipher.storedLength(index, frame));
      Slice bytes = cipher == null ? stored : cipher.decrypt(frame, stored);
      if (bytes == null) {
        throw new ImageDamaged(image, "fails its authentication in frame " + frame);
      }
      int held = index.bytesIn(frame);
      int skipped = (int) ((offset + done) % index.frameBytes());
      int count = Math.min(held - skipped, length - done);
      if (count == held) {
        expand(frame, bytes, into, done);
      } else {
        byte[] whole = new byte[held];
        expand(frame, bytes, whole, 0);
        System.arraycopy(whole, skipped, into, done, count);
      }
      done += count;
    }
    return Slice.of(into);
  }

  private void expand(int frame, Slice bytes, byte[] into, int at) throws IOException {
    if (bytes.length() == index.bytesIn(frame)) {
      bytes.copyTo(into, at);
    } else if (!FrameCompression.decompress(bytes, into, at, index.bytesIn(frame))) {
      throw new ImageDamaged(image, "cannot be decompressed in frame " + frame);
    }
  }
}
