package io.oncefs.master.model.row;

import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.protocol.tier.ImageEncoding;
import org.jspecify.annotations.Nullable;

/**
 * Stores where the image of a chunk is, or where it is being uploaded.
 *
 * @param attempt as in {@link io.oncefs.protocol.tier.ImageId}
 * @param bytes the size of the object; 0 during the upload
 * @param damaged whether the last check found the object damaged or missing
 * @param chunkBytes the length of the chunk; 0 during the upload, and below feature level 9
 */
public record ImageRow(
    String tier,
    long attempt,
    long bytes,
    boolean damaged,
    ImageEncoding encoding,
    long chunkBytes) {
  /** Returns the row of an upload that has begun. */
  public static ImageRow ofUpload(String tier, long attempt) {
    return new ImageRow(tier, attempt, 0, false, ImageEncoding.PLAIN, 0);
  }

  /** Returns by how much the image is smaller than its chunk, or 0 if that is not recorded. */
  public long savedBytes() {
    return chunkBytes == 0 ? 0 : chunkBytes - bytes;
  }

  /** Returns its erasure code, or null if it is in a bucket. */
  public @Nullable ErasureCode code() {
    return ErasureCode.named(tier);
  }

  /** Returns a policy that stores chunks as this image is stored. */
  public Policy asPolicy() {
    return new Policy(tier, 0, encoding.compressed(), encoding.keyName());
  }

  public boolean isCoded() {
    return code() != null;
  }

  /** Whether it is the object in a bucket that an upload with this number has made. */
  public boolean isObject(long number) {
    return attempt == number && !isCoded();
  }
}
