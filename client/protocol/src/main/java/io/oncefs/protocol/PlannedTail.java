package io.oncefs.protocol;

import io.oncefs.common.ChunkId;
import java.util.List;

/**
 * The id and replicas of a chunk that might follow a full one.
 *
 * @deprecated Servers do not plan chunks ahead. The type remains because the storage SPI exposes
 *     it.
 */
@Deprecated
public record PlannedTail(ChunkId chunk, List<ReplicaLocation> replicas) {
  public PlannedTail {
    replicas = List.copyOf(replicas);
  }
}
