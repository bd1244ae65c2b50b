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

  /** Starts to track a new tail. */
  void enter(ChunkDescription chunk) {
    limit = chunk.start() + chunk.capacity();
    knownLength = chunk.start();
  }

  /** Notes where a record was stored. */
  void onOutcome(AppendOutcome outcome) {
    knownLength = Math.max(knownLength, outcome.offset() + outcome.length());
  }

  /**
   * Whether nothing should follow these bytes. The primary ends the chunk soon after it has
   * exceeded its capacity, unless no next chunk is available. So from then on, the bytes in flight
   * may grow only with the excess.
   */
  boolean isFilledBy(long bytesInFlight) {
    return knownLength <= limit
        ? bytesInFlight > limit - knownLength
        : bytesInFlight >= knownLength - limit;
  }
}
