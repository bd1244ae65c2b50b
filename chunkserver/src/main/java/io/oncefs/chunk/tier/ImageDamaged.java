package io.oncefs.chunk.tier;

import io.oncefs.protocol.ImageLocation;
import java.io.IOException;

/** Thrown if an image is missing, or does not match its checksums or its chunk's seal. */
final class ImageDamaged extends IOException {
  private static final long serialVersionUID = 1L;

  ImageDamaged(ImageLocation image, String problem) {
    super(
        (image.tier().isCode()
                ? "the " + image.tier().name() + " stripe of " + image.id().chunk()
                : "the object "
                    + image.id().name()
                    + " of "
                    + image.id().chunk()
                    + " in tier "
                    + image.tier().name())
            + " "
            + problem);
  }
}
