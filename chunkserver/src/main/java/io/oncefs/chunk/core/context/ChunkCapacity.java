package io.oncefs.chunk.core.context;

import io.oncefs.common.Limits;
import io.oncefs.protocol.ChunkDescription;

/**
 * Computes how much a chunk may hold. A chunk should end at its capacity, but only a leader can
 * open the next one. So it keeps growing until a leader answers, up to a hard limit.
 */
public final class ChunkCapacity {
  /** An election's worth: so many times its capacity a chunk may hold. */
  private static final long CAPACITIES_MAX = 4;

  private static final int RECORDS_DUE = Limits.CHUNK_RECORDS_MAX / 16 * 15;

  private ChunkCapacity() {}

  /** Whether the next chunk should be asked for. */
  public static boolean isDue(ChunkDescription chunk, long bytes, long records) {
    return bytes > chunk.capacity() || records > RECORDS_DUE;
  }

  /** Whether nobody may store so much in it. */
  public static boolean isOver(ChunkDescription chunk, long bytes, long records) {
    long bytesMax = Math.min(Limits.CHUNK_BYTES_MAX, CAPACITIES_MAX * chunk.capacity());
    return bytes > bytesMax || records > Limits.CHUNK_RECORDS_MAX;
  }
}
