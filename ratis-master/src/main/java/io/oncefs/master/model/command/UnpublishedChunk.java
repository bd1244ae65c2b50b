package io.oncefs.master.model.command;

import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import java.util.List;

/**
 * A sealed chunk that the leader has stored under a reserved id, and that no file has yet.
 *
 * @param end the position at which it is sealed
 * @param replicas the chunkservers that have confirmed it; may be too few, or none
 */
public record UnpublishedChunk(ChunkId id, Position end, List<Candidate> replicas) {
  public UnpublishedChunk {
    replicas = List.copyOf(replicas);
  }
}
