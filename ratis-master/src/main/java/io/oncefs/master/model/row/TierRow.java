package io.oncefs.master.model.row;

import io.oncefs.protocol.tier.Tier;

/**
 * Stores a tier and what it holds.
 *
 * @param images the number of chunks whose image is in it
 * @param bytes the size of those images
 * @param damaged how many of them are damaged or missing
 * @param savedBytes the sum of their {@link ImageRow#savedBytes}
 */
public record TierRow(Tier tier, long images, long bytes, long damaged, long savedBytes) {
  public static TierRow empty(Tier tier) {
    return new TierRow(tier, 0, 0, 0, 0);
  }

  public TierRow with(Tier changed) {
    return new TierRow(changed, images, bytes, damaged, savedBytes);
  }

  /** Returns this row with an image added, for a sign of 1, or removed, for -1. */
  public TierRow plus(int sign, ImageRow image) {
    return new TierRow(
        tier,
        images + sign,
        bytes + sign * image.bytes(),
        damaged + (image.damaged() ? sign : 0),
        savedBytes + sign * image.savedBytes());
  }
}
