package io.oncefs.chunk.tier;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.oncefs.common.Slice;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.tier.FrameIndex;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.KeyVersion;
import io.oncefs.wire.codec.ImageCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Presents an image of format 1 as one of format 2. It compresses each frame once to compute the
 * index, and again while the image is uploaded, so it holds no frame in memory.
 */
final class FrameWriter implements BucketClient.Content {
  private final BucketClient.Content inner;
  private final boolean compressed;
  private final int frameBytes;
  private final @Nullable FrameCipher cipher;

  /** What the first pass read for each frame, if the image is encrypted. */
  private final List<HashCode> hashes = new ArrayList<>();

  /** Where each frame starts, followed by where the index and the trailer do. */
  private final long[] offsets;

  private final Slice index;
  private final Slice trailer;

  FrameWriter(
      BucketClient.Content inner,
      ImageId id,
      ImageEncoding encoding,
      Keyring keyring,
      int frameBytes)
      throws IOException {
    this.inner = inner;
    this.compressed = encoding.compressed();
    this.frameBytes = frameBytes;
    KeyVersion key = encoding.key();
    KeyService.DataKey dataKey = key == null ? null : keyring.service().generate(key);
    List<Integer> lengths = new ArrayList<>();
    while ((long) lengths.size() * frameBytes < inner.length()) {
      Slice frame = unencrypted(lengths.size());
      lengths.add(frame.length());
      if (dataKey != null) {
        hashes.add(hash(frame));
      }
    }
    FrameIndex frames =
        new FrameIndex(
            inner.length(),
            frameBytes,
            lengths,
            encoding,
            dataKey == null ? "" : dataKey.wrapped());
    this.index = ImageCodec.writeFrameIndex(frames);
    this.trailer = ImageFormat.trailer(index, ImageFormat.FRAMED);
    this.offsets = ImageFormat.offsetsOf(frames);
    this.cipher =
        dataKey == null ? null : new FrameCipher(dataKey.secret(), keyring.cluster(), id, index);
  }

  private Slice unencrypted(int frame) throws IOException {
    long offset = (long) frame * frameBytes;
    Slice bytes = inner.readPadded(offset, (int) Math.min(frameBytes, inner.length() - offset));
    return compressed ? FrameCompression.compress(bytes) : bytes;
  }

  private static HashCode hash(Slice bytes) {
    return Hashing.sha256().hashBytes(bytes.array(), bytes.arrayOffset(), bytes.length());
  }

  @Override
  public long length() {
    return offsets[offsets.length - 1] + index.length() + trailer.length();
  }

  @Override
  public Slice read(long offset) throws IOException {
    long inIndex = offset - offsets[offsets.length - 1];
    if (inIndex >= 0) {
      return inIndex < index.length()
          ? BucketClient.Content.of(index).read(inIndex)
          : BucketClient.Content.of(trailer).read(inIndex - index.length());
    }
    int found = Arrays.binarySearch(offsets, offset);
    int frame = found >= 0 ? found : -found - 2;
    return BucketClient.Content.of(stored(frame)).read(offset - offsets[frame]);
  }

  /** A frame may be read many times, and its nonce must never cover different bytes. */
  private Slice stored(int frame) throws IOException {
    Slice bytes = unencrypted(frame);
    boolean same =
        cipher == null
            ? bytes.length() == offsets[frame + 1] - offsets[frame]
            : hash(bytes).equals(hashes.get(frame));
    if (!same) {
      throw new LocalReplicas.Unusable(
          ChunkReply.Refused.Code.CORRUPT, "a replica has given different bytes for two reads");
    }
    return cipher == null ? bytes : cipher.encrypt(frame, bytes);
  }
}
