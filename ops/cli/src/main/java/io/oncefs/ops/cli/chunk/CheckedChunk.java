package io.oncefs.ops.cli.chunk;

import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileStatus;
import java.util.List;

/**
 * A chunk whose replicas were read.
 *
 * @param gap how far it starts after the end of the extent before it; 0 if all is well
 * @param repeated whether its replicas were already read for another extent
 * @param replicas none if it is open
 */
record CheckedChunk(
    FileStatus file, ChunkInfo chunk, long gap, boolean repeated, List<ReplicaCheck> replicas) {
  /** So many replicas it should have. */
  int goal() {
    return file.options().replication();
  }

  /** Returns the same extent with another description of its chunk, and other results. */
  CheckedChunk with(ChunkInfo now, List<ReplicaCheck> results) {
    ChunkInfo.Extent extent =
        new ChunkInfo.Extent(chunk.start(), chunk.offsetInChunk(), chunk.end() - chunk.start());
    return new CheckedChunk(
        file, new ChunkInfo(now.description(), now.sealedAt(), extent), gap, repeated, results);
  }

  long wholeReplicas() {
    return replicas.stream().filter(ReplicaCheck::isWhole).count();
  }

  /** Whether it has as many replicas as it should, and all are whole. */
  boolean isAtGoal() {
    return chunk.isOpen() || wholeReplicas() >= Math.max(goal(), replicas.size());
  }
}
