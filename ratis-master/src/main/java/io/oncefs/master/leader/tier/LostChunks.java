package io.oncefs.master.leader.tier;

import io.oncefs.common.ChunkId;
import io.oncefs.master.model.Replica;

/**
 * Collects the chunks that only the lost masters knew of. A cold one is found by making a replica
 * from its image.
 */
public interface LostChunks {
  /**
   * Whether the chunkservers have listed their replicas, so that {@link #hasSealedReplica} is
   * reliable.
   */
  boolean hasListedServers();

  /** Like {@link #hasListedServers}, but a chunkserver that is down counts too. */
  boolean hasListedAllServers();

  boolean hasSealedReplica(ChunkId chunk);

  /**
   * Reports a replica that was made from an image.
   *
   * @param trusted false if anyone who can write to a bucket could have made the image
   */
  void onRecalled(ChunkId chunk, Replica replica, boolean trusted);
}
