package io.oncefs.protocol;

import io.oncefs.common.Position;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.protocol.tier.ImageEncoding;
import io.oncefs.protocol.tier.ImageId;
import io.oncefs.protocol.tier.Tier;
import java.util.List;
import java.util.Objects;

/**
 * Says where the image of a chunk is, and what it must contain.
 *
 * @param sealedAt the chunk's logged seal; {@link Position#ZERO} if restored masters do not know it
 * @param bytes the size of the image, as it is stored
 * @param fragments its stripe, if the tier is an erasure code; otherwise empty
 */
public record ImageLocation(
    Tier tier,
    ImageId id,
    Position sealedAt,
    long bytes,
    List<FragmentLocation> fragments,
    ImageEncoding encoding) {
  public ImageLocation {
    fragments = List.copyOf(fragments);
  }

  public ImageLocation withFragments(List<FragmentLocation> stripe) {
    return new ImageLocation(tier, id, sealedAt, bytes, stripe, encoding);
  }

  public ImageLocation withEncoding(ImageEncoding changed) {
    return new ImageLocation(tier, id, sealedAt, bytes, fragments, changed);
  }

  /** Returns the code of an image that must be erasure coded. */
  public ErasureCode code() {
    return Objects.requireNonNull(tier.code());
  }

  /** Returns a fragment of an image that must be erasure coded. */
  public Fragment fragment(int index) {
    return new Fragment(id, sealedAt, bytes, code(), index, !encoding.isPlain());
  }
}
