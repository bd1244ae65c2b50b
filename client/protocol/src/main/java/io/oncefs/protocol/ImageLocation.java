package io.oncefs.protocol;

import io.oncefs.common.Position;

/**
 * Says where the image of a chunk is, and what it must contain.
 *
 * @param sealedAt the chunk's logged seal; {@link Position#ZERO} if restored masters do not know it
 * @param bytes the size of the object
 */
public record ImageLocation(Tier tier, ImageId id, Position sealedAt, long bytes) {}
