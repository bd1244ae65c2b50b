package io.oncefs.chunk.tier;

import com.google.common.cache.CacheBuilder;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.ImageId;
import java.io.IOException;
import java.util.Collections;
import java.util.Set;

/** Makes the images of this server's replicas. Thread-safe. */
final class ImageEncoder {
  /** A block has a whole number of frames, so that no frame is downloaded for two of them. */
  private static final int FRAMES_PER_BLOCK = 8;

  private static final int REMEMBERED_MAX = 16_384;

  private final LocalReplicas replicas;
  private final Keyring keyring;
  private final int blockBytes;

  /** The recent images for which a repeated request must be refused. */
  private final Set<ImageId> begun =
      Collections.newSetFromMap(
          CacheBuilder.newBuilder()
              .concurrencyLevel(1)
              .maximumSize(REMEMBERED_MAX)
              .<ImageId, Boolean>build()
              .asMap());

  ImageEncoder(LocalReplicas replicas, Keyring keyring, int blockBytes) {
    this.replicas = replicas;
    this.keyring = keyring;
    this.blockBytes = blockBytes;
  }

  Keyring keyring() {
    return keyring;
  }

  /**
   * Makes an image for a bucket, once. A second upload could replace the object after it was
   * verified, and nobody would verify it again.
   */
  BucketClient.Content encodeObject(ImageId id, Position sealedAt, ImageEncoding encoding)
      throws IOException {
    begin(id);
    return contentOf(id, sealedAt, encoding);
  }

  /** Makes an image for a stripe. An encrypted one is made once, because its bytes would differ. */
  BucketClient.Content encodeStripe(ImageId id, Position sealedAt, ImageEncoding encoding)
      throws IOException {
    if (encoding.key() != null) {
      begin(id);
    }
    return contentOf(id, sealedAt, encoding);
  }

  private void begin(ImageId id) throws LocalReplicas.Unusable {
    if (!begun.add(id)) {
      throw new LocalReplicas.Unusable(
          ChunkReply.Refused.Code.UNAVAILABLE,
          ChunkRequest.TierTask.ALREADY_BEGUN,
          "the image " + id.name() + " was already begun");
    }
  }

  private BucketClient.Content contentOf(ImageId id, Position sealedAt, ImageEncoding encoding)
      throws IOException {
    ImageWriter plain = new ImageWriter(replicas, id.chunk(), sealedAt, blockBytes);
    return encoding.isPlain()
        ? plain
        : new FrameWriter(plain, id, encoding, keyring, Math.max(1, blockBytes / FRAMES_PER_BLOCK));
  }
}
