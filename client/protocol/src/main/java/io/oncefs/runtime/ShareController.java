package io.oncefs.runtime;

/**
 * Chooses the share of a {@link FairQueue}, which is the cost that one user may have in service. It
 * reads no clock, and is not thread-safe.
 *
 * <pre>
 * State      Event                                             Next state
 * OPEN       a user is crowded out                             MEASURING
 * MEASURING  a user is still crowded out after a while         LIMITING
 * MEASURING  nobody has been crowded out for some time         OPEN
 * LIMITING   the share has grown beyond what anybody asks for  OPEN
 * LIMITING   the load has become much heavier                  OPEN
 * </pre>
 *
 * <p>A smaller share shortens waits only if they are caused by a queue. On a disk whose syncs are
 * slow, it just makes the batches smaller. The controller therefore measures the throughput before
 * it limits anybody, and raises the share whenever too little of that throughput remains.
 */
final class ShareController {
  static final long UNLIMITED = Long.MAX_VALUE;

  /** A user can be crowded out only by one whose load is more than this many times as large. */
  private static final int LOAD_RATIO = 4;

  private static final long SHARE_MIN = 64 << 10;
  private static final long MEASURING_NANOS = 500_000_000L;
  private static final long CALM_NANOS = 2_000_000_000L;

  /** The part of the measured throughput that must remain. */
  private static final double RATE_KEPT = 0.6;

  /** The weight of the latest interval in the average throughput. */
  private static final double SMOOTHING = 0.2;

  private static final double GROWTH = 1.25;

  /** The measured throughput says nothing about a load that is this many times as heavy. */
  private static final int REMEASURE_RATIO = 8;

  private enum State {
    OPEN,
    MEASURING,
    LIMITING
  }

  /**
   * What happened in one interval. A user's load is the recent peak cost of that user's unanswered
   * requests.
   *
   * @param servedCost the cost of the requests that were served
   * @param lightestSlowLoad the least load of a user whose request missed the target; 0 if none did
   * @param heaviestSlowLoad the greatest such load
   * @param heaviestLoad the greatest load of any user
   * @param delayed whether the share held useful work back. It did not if most requests were
   *     refused, as the appends to a full chunk are.
   */
  record Interval(
      long nanos,
      long servedCost,
      long lightestSlowLoad,
      long heaviestSlowLoad,
      long heaviestLoad,
      boolean delayed) {
    long shareMin() {
      return Math.max(SHARE_MIN, LOAD_RATIO * lightestSlowLoad);
    }

    /** Whether a light user was served slowly, and so was a much heavier one. */
    boolean isCrowded() {
      return heaviestSlowLoad > shareMin();
    }
  }

  private State state = State.OPEN;

  /** Is {@link #UNLIMITED} unless the state is LIMITING, and never below {@link #SHARE_MIN}. */
  private long share = UNLIMITED;

  /** The time since a user was last crowded out. */
  private long calmNanos;

  private long measuredNanos;
  private long measuredCost;
  private long measuredLoad;

  /** The throughput without a limit. Rates are costs per nanosecond. */
  private double fullRate;

  private double averageRate;

  long share() {
    return share;
  }

  /** Removes the limit. */
  void open() {
    state = State.OPEN;
    share = UNLIMITED;
    measuredNanos = 0;
    measuredCost = 0;
    measuredLoad = 0;
  }

  void onInterval(Interval interval) {
    calmNanos = interval.isCrowded() ? 0 : calmNanos + interval.nanos();
    switch (state) {
      case OPEN -> state = interval.isCrowded() ? State.MEASURING : State.OPEN;
      case MEASURING -> measure(interval);
      case LIMITING -> adjust(interval);
    }
  }

  private void measure(Interval interval) {
    measuredNanos += interval.nanos();
    measuredCost += interval.servedCost();
    measuredLoad = Math.max(measuredLoad, interval.heaviestLoad());
    if (calmNanos > CALM_NANOS) {
      open();
    } else if (measuredNanos >= MEASURING_NANOS && interval.isCrowded()) {
      state = State.LIMITING;
      fullRate = (double) measuredCost / measuredNanos;
      averageRate = fullRate;
      share = Math.max(interval.shareMin(), (long) (measuredLoad * RATE_KEPT));
    }
  }

  private void adjust(Interval interval) {
    double rate = (double) interval.servedCost() / interval.nanos();
    averageRate += SMOOTHING * (rate - averageRate);
    fullRate = Math.max(fullRate, averageRate);
    double rateMin = RATE_KEPT * fullRate;
    if (interval.heaviestLoad() > REMEASURE_RATIO * measuredLoad) {
      open();
    } else if (interval.delayed()
        && (calmNanos > CALM_NANOS || Math.max(rate, averageRate) < rateMin)) {
      share = (long) (share * GROWTH);
      if (share >= interval.heaviestLoad()) {
        open();
      }
    } else if (interval.isCrowded() && Math.min(rate, averageRate) > rateMin) {
      // This leaves enough throughput even if it falls in proportion to the share.
      share = Math.max(interval.shareMin(), (long) (share * rateMin / Math.min(rate, averageRate)));
    }
  }
}
