package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.WriterTableBudget;
import io.oncefs.chunk.core.context.WriterTableLimits;

/** One primary's share of the server's memory budget, for its writer table and its chunk. */
final class WriterTableReservation {
  /** So many times as seldom as others are chunks looked after whose tables are small change. */
  private static final int SELDOM = 6;

  private final WriterTableBudget budget;
  private final long begunNanos;
  private long counted;
  private long usedNanos;

  WriterTableReservation(WriterTableBudget budget, long nowNanos) {
    this.budget = budget;
    this.begunNanos = nowNanos;
    this.usedNanos = nowNanos;
  }

  boolean hasRoom(long bytes) {
    return budget.hasRoom(bytes);
  }

  /** Somebody appends. */
  void used(long nowNanos) {
    usedNanos = nowNanos;
  }

  /** The table has this size now. */
  void is(long tableBytes) {
    count(budget.limits().chunkBytes() + tableBytes);
  }

  /** Nothing of it is in memory any more, or will be soon. */
  void gone() {
    count(0);
  }

  private void count(long bytes) {
    if (bytes != counted) {
      budget.grown(bytes - counted);
      counted = bytes;
    }
  }

  /** After what time to look again whether the chunk has to end. */
  long lookNanos() {
    WriterTableLimits limits = budget.limits();
    return counted > 2 * limits.chunkBytes() ? limits.coldNanos() : SELDOM * limits.coldNanos();
  }

  boolean isCold(long nowNanos) {
    return nowNanos - usedNanos > budget.limits().coldNanos();
  }

  /** Whether it has been open for so long that it should end when it can. */
  boolean isAged(long nowNanos) {
    return nowNanos - begunNanos > budget.limits().agedNanos();
  }

  /**
   * Whether the chunk has to end now to leave memory. One with a small table goes only where there
   * is too much and nobody appends: it is the number of them that can be too much. As long as there
   * is not far too much it goes only after longer: a file that gets a line each minute would have a
   * chunk for each.
   */
  boolean mustGo(long nowNanos) {
    if (isSmall()) {
      return budget.isFarExceeded()
          ? isCold(nowNanos)
          : budget.isExceeded() && nowNanos - usedNanos > budget.limits().idleNanos();
    }
    return budget.isExceeded() || (isCold(nowNanos) && budget.isTight());
  }

  boolean isSmall() {
    return counted <= budget.limits().smallBytes();
  }
}
