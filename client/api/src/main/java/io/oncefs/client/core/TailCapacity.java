package io.oncefs.client.core;

import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply.AppendOutcome;

/**
 * Estimates whether the records in flight will fill the tail, in which case later ones would have
 * to be sent twice. It is only a guess, because others may append too.
 */
final class TailCapacity {
  private long limit = Long.MAX_VALUE;
  private long knownLength;
  private boolean overCapacity;

  /** Starts to track a new tail. */
  void enter(ChunkDescription chunk) {
    limit = chunk.start() + chunk.capacity();
    knownLength = chunk.start();
    overCapacity = false;
  }

  /** Notes where a record was stored. */
  void onOutcome(AppendOutcome outcome) {
    knownLength = Math.max(knownLength, outcome.offset() + outcome.length());
    overCapacity |= outcome.offset() >= limit;
  }

  /**
   * Whether these bytes would fill the tail. False once it has grown past its capacity, as it does
   * while no next chunk is available.
   */
  boolean isFilledBy(long bytesInFlight) {
    return !overCapacity && bytesInFlight >= limit - knownLength;
  }
}
