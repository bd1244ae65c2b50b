package io.oncefs.master.model.command;

import io.oncefs.common.ChunkId;
import java.util.List;

/**
 * Describes a successor chunk that a primary has started to prepare under a reserved id.
 *
 * @param replicas the replicas that it was started on, the primary first
 */
public record PlannedChunk(ChunkId id, List<Candidate> replicas) {
  public PlannedChunk {
    replicas = List.copyOf(replicas);
  }
}
