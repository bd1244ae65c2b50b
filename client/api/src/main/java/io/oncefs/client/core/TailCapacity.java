package io.oncefs.client.core;

import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply.AppendOutcome;

/**
 * Estimates whether the records in flight will fill the tail, in which case later ones would have
 * to be sent twice. It is only a guess, because others may append too.
 */
final class TailCapacity {
  private long limit = Long.MAX_VALUE;
  private long reached;
  private boolean goesOn;

  /** Another chunk is the tail. */
  void enter(ChunkDescription chunk) {
    limit = chunk.start() + chunk.capacity();
    reached = chunk.start();
    goesOn = false;
  }

  /** Where a record is. */
  void learn(AppendOutcome outcome) {
    reached = Math.max(reached, outcome.offset() + outcome.length());
    goesOn |= outcome.offset() >= limit;
  }

  /** Not for a chunk that was seen to take more than it should: no next one can be had. */
  boolean isFilledBy(long bytesInFlight) {
    return !goesOn && bytesInFlight >= limit - reached;
  }
}
