package io.oncefs.chunk.store;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkDescription;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of one replica.
 *
 * @param chunk the chunk
 * @param phase the replica's phase
 * @param description null if the chunk was fenced or sealed before its batch 0 arrived
 * @param prepared the position after the last stored batch
 * @param committed the number of batches known to be committed, at most {@code prepared.lsn()}
 */
public record StoredReplica(
    ChunkId chunk,
    Phase phase,
    @Nullable ChunkDescription description,
    Position prepared,
    long committed) {

  /** The phase of a replica. {@link ReplicaTransitions} lists the transitions. */
  public enum Phase {
    /** Accepts new batches. */
    OPEN,
    /** Accepts no more batches and waits to be sealed. */
    FENCED,
    /** An incomplete copy of a chunk that is sealed elsewhere. It serves no reads. */
    COPYING,
    /** Has its final content. */
    SEALED;

    /** Returns whether {@link Change.Append} is allowed in this phase. */
    public boolean grows() {
      return this == OPEN || this == COPYING;
    }
  }
}
