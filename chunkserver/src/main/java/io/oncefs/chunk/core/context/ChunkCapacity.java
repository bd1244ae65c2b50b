package io.oncefs.chunk.core.context;

import io.oncefs.common.Limits;
import io.oncefs.protocol.ChunkDescription;

/**
 * Computes how much a chunk may hold. A chunk should end at its capacity, but only a leader can
 * open the next one. So it keeps growing until a leader answers, up to a hard limit.
 */
public final class ChunkCapacity {

  private static final int RECORDS_SOFT_LIMIT = Limits.CHUNK_RECORDS_MAX / 16 * 15;

  private ChunkCapacity() {}

  /**
   * Whether the chunk has reached its capacity, so that the primary should ask for the next one.
   */
  public static boolean isAtCapacity(ChunkDescription chunk, long bytes, long records) {
    return bytes > chunk.capacity() || records > RECORDS_SOFT_LIMIT;
  }

  /** Whether this size exceeds the hard limit. */
  public static boolean exceedsHardLimit(ChunkDescription chunk, long bytes, long records) {
    long bytesMax =
        Math.min(Limits.CHUNK_BYTES_MAX, Limits.CHUNK_OVERFLOW_FACTOR * chunk.capacity());
    return bytes > bytesMax || records > Limits.CHUNK_RECORDS_MAX;
  }
}
