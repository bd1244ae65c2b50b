package io.oncefs.chunk.core.replica;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of a replica, for readers on other threads.
 *
 * @param prepared the durable position
 * @param committed the LSN below which everything is known to be committed
 * @param committedLength the length at that LSN
 * @param diverged whether the replica contradicts the chunk's seal
 */
public record ReplicaView(
    ChunkId chunk,
    ReplicaState state,
    @Nullable ChunkDescription description,
    Position prepared,
    long committed,
    long committedLength,
    boolean diverged) {

  public boolean isSealed() {
    return state == ReplicaState.SEALED;
  }

  /** Whether this is an incomplete copy, which serves no reads. */
  public boolean isCopying() {
    return state == ReplicaState.COPYING;
  }

  /**
   * Returns how many bytes may be served.
   *
   * @param provenLength a committed length that the reader knows, or 0
   */
  public long servable(long provenLength) {
    if (isCopying()) {
      return 0;
    }
    return isSealed()
        ? prepared.length()
        : Math.max(committedLength, Math.min(provenLength, prepared.length()));
  }
}
