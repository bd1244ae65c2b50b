package io.oncefs.client.session.master;

import io.oncefs.runtime.Clock;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the masters that {@link TermProbeReads} asks for their terms. Only a client that reads
 * repeatedly, one request at a time, asks any: concurrent reads share one check at the leader, and
 * a few reads are not worth another connection. After a failure it tries other masters, with
 * growing pauses. Thread-safe.
 */
final class TermProbeSelector {
  /** So many reads in a row were alone before one has witnesses. */
  static final int ALONE_MIN = 4;

  /** Witnesses that were heard, and of no use so often in a row, have failed. */
  static final int USELESS_MAX = 8;

  private static final long REST_NANOS_MIN = 50_000_000L;
  private static final long REST_NANOS_MAX = 10_000_000_000L;

  private final List<String> masters;
  private final Clock clock;

  /** What follows is guarded by this. */
  private int first;

  private int underWay;
  private int aloneInARow;
  private int uselessInARow;
  private long nextRestNanos;
  private long restsUntilNanos;

  /**
   * @param masters host:port of each
   * @param first which of them is tried first; clients should differ in it
   */
  TermProbeSelector(List<String> masters, int first, Clock clock) {
    this.masters = List.copyOf(masters);
    this.first = first;
    this.clock = clock;
    this.restsUntilNanos = clock.nanos();
  }

  /**
   * A read begins; {@link #ended} must follow.
   *
   * @return as many as make a majority with the one that is asked, or nobody
   */
  synchronized List<String> began(String asked) {
    aloneInARow = underWay++ > 0 ? 0 : Math.min(aloneInARow + 1, ALONE_MIN + 1);
    if (aloneInARow <= ALONE_MIN || clock.nanos() - restsUntilNanos < 0) {
      return List.of();
    }
    List<String> others = new ArrayList<>(masters);
    others.remove(asked);
    List<String> witnesses = new ArrayList<>();
    for (int i = 0; i < masters.size() / 2; i++) {
      witnesses.add(others.get(Math.floorMod(first + i, others.size())));
    }
    return witnesses;
  }

  synchronized void ended() {
    underWay--;
  }

  /** Witnesses have borne a claim out, and promptly. */
  synchronized void helped() {
    uselessInARow = 0;
    nextRestNanos = 0;
  }

  /** They were late, or there was no claim: that happens to the best of them, and of leaders. */
  synchronized void wereUseless() {
    if (++uselessInARow == USELESS_MAX) {
      failed();
    }
  }

  /** They were silent, or did not bear a claim out. */
  synchronized void failed() {
    uselessInARow = 0;
    first++;
    restsUntilNanos = clock.nanos() + nextRestNanos;
    nextRestNanos = Math.min(REST_NANOS_MAX, Math.max(REST_NANOS_MIN, 2 * nextRestNanos));
  }
}
