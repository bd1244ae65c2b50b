package io.oncefs.common;

/**
 * Defines the gaps that a restore of the masters and the promotion of a mirror leave in ids and
 * revision numbers, and recognizes them. Otherwise those numbers count up one by one.
 */
public final class IdGaps {
  /** A restore skips at least this many ids. The masters issue fewer in a minute. */
  public static final long RESTORE_MIN = 1L << 32;

  private IdGaps() {}

  /**
   * Returns the gap of a promotion. It exceeds the truncations and ids that a source can have used
   * within a mirror's lag, and it depends on the time, so that two promotions differ.
   */
  public static long ofPromotion(long wallMillis) {
    return (1L << 24) + Math.floorMod(wallMillis, 1L << 28);
  }

  /**
   * Returns whether a restore lies between two numbers. The lost masters may have used a part of
   * the gap, so half of it counts. So do billions of ordinary ids, which only costs a check.
   */
  public static boolean isRestoreBetween(long earlier, long later) {
    return later - earlier > RESTORE_MIN / 2;
  }

  /** Like {@link #isRestoreBetween}, for an earlier id that is 0 if it is unknown. */
  public static boolean isRestoreSince(long earlierId, long later) {
    return earlierId != 0 && isRestoreBetween(earlierId, later);
  }

  /** Returns whether neither is 0, and both are too close for a gap between them. */
  public static boolean areClose(long one, long other) {
    return one != 0 && other != 0 && Math.abs(one - other) <= 1 << 16;
  }
}
