package io.oncefs.ops.cli.chunk;

import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileStatus;
import java.util.List;

/**
 * A chunk whose replicas were read.
 *
 * @param endBefore where the one before it ends
 * @param replicas none if it is open
 */
record CheckedChunk(FileStatus file, ChunkInfo chunk, long endBefore, List<ReplicaCheck> replicas) {
  /** So many replicas it should have. */
  int goal() {
    return file.options().replication();
  }

  long wholeReplicas() {
    return replicas.stream().filter(ReplicaCheck::isWhole).count();
  }

  /** Whether it has as many replicas as it should, and all are whole. */
  boolean isAtGoal() {
    return chunk.isOpen() || wholeReplicas() >= Math.max(goal(), replicas.size());
  }
}
