package io.oncefs.master.core.chunks;

import io.oncefs.common.ChunkId;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.Result;

/**
 * Tracks the chunk ids that the leader may use for small files.
 *
 * <p>The leader stores such a chunk before any row names it, so it looks like an orphan until it is
 * published. Deleting it as one therefore revokes its id, and all lower ones. Whichever of the two
 * entries comes first in the log wins, and a revoked id is never reserved again.
 */
public final class ChunkReservations {
  private final Counters counters;

  public ChunkReservations(Counters counters) {
    this.counters = counters;
  }

  /** Returns whether a chunk can still be published under an id that the leader has reserved. */
  public static boolean isReserved(RowSource rows, ChunkId chunk) {
    return chunk.value() >= Counters.read(rows, Counter.RESERVED_FROM)
        && chunk.value() < Counters.read(rows, Counter.RESERVED_TO);
  }

  /**
   * Reserves ids, and returns the first. The previous range stays reserved, because its last chunks
   * may not be published yet.
   */
  public Result reserve(int count) {
    long first = counters.get(Counter.NEXT_CHUNK);
    long previousEnd = counters.get(Counter.RESERVED_TO);
    counters.raise(Counter.RESERVED_FROM, previousEnd == 0 ? first : previousEnd - count);
    counters.raise(Counter.RESERVED_TO, counters.raise(Counter.NEXT_CHUNK, first + count));
    return new Result.Planned(new ChunkId(first));
  }

  /** Makes sure that an id without a row is never published. */
  void revoke(ChunkId chunk) {
    if (chunk.value() < counters.get(Counter.RESERVED_TO)) {
      counters.raise(Counter.RESERVED_FROM, chunk.value() + 1);
    }
  }

  /** Revokes all ids. Returns the first of them, or {@link Long#MAX_VALUE} if there was none. */
  public long revokeAll() {
    long from = counters.get(Counter.RESERVED_FROM);
    return from < counters.raise(Counter.RESERVED_FROM, counters.get(Counter.RESERVED_TO))
        ? from
        : Long.MAX_VALUE;
  }
}
