package io.oncefs.chunk.maintenance;

import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.Fragment;
import io.oncefs.protocol.ReplicaLocation;
import java.util.function.Consumer;

/** Computes a lost fragment from the others of its stripe. */
public interface FragmentRebuilder {
  /**
   * Answers on any thread with the {@link ChunkReply.Batches} that follow a position, or with a
   * refusal.
   *
   * @param holder the store that will hold the fragment
   */
  void next(Fragment fragment, Position at, ReplicaLocation holder, Consumer<ChunkReply> answer);
}
