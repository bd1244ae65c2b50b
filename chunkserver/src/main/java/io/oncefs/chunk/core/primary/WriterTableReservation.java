package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.WriterTableBudget;
import io.oncefs.chunk.core.context.WriterTableLimits;

/** One primary's share of the server's memory budget, for its writer table and its chunk. */
final class WriterTableReservation {
  /** Chunks with tiny tables are checked less often, by this factor. */
  private static final int SMALL_INTERVAL_FACTOR = 6;

  private final WriterTableBudget budget;
  private final long createdNanos;
  private long reservedBytes;
  private long usedNanos;

  WriterTableReservation(WriterTableBudget budget, long nowNanos) {
    this.budget = budget;
    this.createdNanos = nowNanos;
    this.usedNanos = nowNanos;
  }

  boolean hasRoom(long bytes) {
    return budget.hasRoom(bytes);
  }

  /** Notes that a writer has used the chunk. */
  void touch(long nowNanos) {
    usedNanos = nowNanos;
  }

  /** Updates the size of the writer table. */
  void resize(long tableBytes) {
    reserve(budget.limits().chunkBytes() + tableBytes);
  }

  /** Releases the reservation. */
  void release() {
    reserve(0);
  }

  private void reserve(long bytes) {
    if (bytes != reservedBytes) {
      budget.add(bytes - reservedBytes);
      reservedBytes = bytes;
    }
  }

  /** Returns the interval between checks of whether the chunk must be closed. */
  long checkIntervalNanos() {
    WriterTableLimits limits = budget.limits();
    return reservedBytes > 2 * limits.chunkBytes()
        ? limits.coldNanos()
        : SMALL_INTERVAL_FACTOR * limits.coldNanos();
  }

  boolean isCold(long nowNanos) {
    return nowNanos - usedNanos > budget.limits().coldNanos();
  }

  /** Whether the chunk has been open for so long that it should be sealed. */
  boolean isAged(long nowNanos) {
    return nowNanos - createdNanos > budget.limits().agedNanos();
  }

  /**
   * Whether the chunk must be closed to free memory. A chunk with a small table is closed only if
   * it is idle and the budget is exceeded. Unless the excess is large, it must have been idle for
   * long; otherwise a file that gets one line a minute would get a chunk for each line.
   */
  boolean mustClose(long nowNanos) {
    if (isSmall()) {
      return budget.isFarExceeded()
          ? isCold(nowNanos)
          : budget.isExceeded() && nowNanos - usedNanos > budget.limits().idleNanos();
    }
    return budget.isExceeded() || (isCold(nowNanos) && budget.isTight());
  }

  boolean isSmall() {
    return reservedBytes <= budget.limits().smallBytes();
  }
}
