package io.oncefs.protocol;

import io.oncefs.common.Position;
import java.util.List;

/**
 * Says where a fragment is stored.
 *
 * @param sealedAt the seal of the fragment's own chunk; {@link Position#ZERO} if it is not known
 *     yet
 * @param replicas usually one; none while it is lost, and two while it moves
 */
public record FragmentLocation(Position sealedAt, List<ReplicaLocation> replicas) {
  public FragmentLocation {
    replicas = List.copyOf(replicas);
  }
}
