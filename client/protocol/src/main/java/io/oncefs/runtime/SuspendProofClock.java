package io.oncefs.runtime;

/**
 * Nanoseconds that go on while the machine is suspended. The monotonic clock of Linux stands still
 * then, so a client that slept for a week would take its deadlines for seconds away and send
 * appends again to a file that has forgotten their writer. The wall clock tells how long it was. If
 * that is merely set forward by more than {@link #SUSPENDED_MILLIS_MIN}, deadlines pass early,
 * which costs no more than outcomes that are unknown. A pause in which both clocks stand still, as
 * a hypervisor makes them, passes unseen.
 */
public final class SuspendProofClock implements Clock {
  /** Less is not made up for at once: neither is a wall clock that runs a little ahead. */
  private static final long SUSPENDED_MILLIS_MIN = 600_000;

  private final Clock clock;
  private volatile Ahead ahead;

  /**
   * What was known of the two clocks last.
   *
   * @param wallMillis how far the wall clock is ahead of the monotonic one
   * @param missedNanos time that the monotonic one did not count
   */
  private record Ahead(long wallMillis, long missedNanos) {}

  public SuspendProofClock(Clock clock) {
    this.clock = clock;
    this.ahead = new Ahead(wallAheadMillis(clock.nanos()), 0);
  }

  @Override
  public long nanos() {
    long nanos = clock.nanos();
    long missedMillis = wallAheadMillis(nanos) - ahead.wallMillis();
    if (missedMillis < 0 || missedMillis >= SUSPENDED_MILLIS_MIN) {
      learn();
    }
    return nanos + ahead.missedNanos();
  }

  private synchronized void learn() {
    long wallMillis = wallAheadMillis(clock.nanos());
    long missedMillis = wallMillis - ahead.wallMillis();
    if (missedMillis < 0) {
      ahead = new Ahead(wallMillis, ahead.missedNanos());
    } else if (missedMillis >= SUSPENDED_MILLIS_MIN) {
      ahead = new Ahead(wallMillis, ahead.missedNanos() + missedMillis * 1_000_000);
    }
  }

  private long wallAheadMillis(long nanos) {
    return clock.wallMillis() - nanos / 1_000_000;
  }

  @Override
  public long wallMillis() {
    return clock.wallMillis();
  }
}
