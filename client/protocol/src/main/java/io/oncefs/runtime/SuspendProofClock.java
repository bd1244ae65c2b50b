package io.oncefs.runtime;

/**
 * A monotonic clock that keeps counting while the machine is suspended. Linux's own clock stops
 * then, so a client that slept for a week would resend appends to a file that has forgotten their
 * writer. This class measures the suspension with the wall clock.
 *
 * <p>If the wall clock is merely set forward by more than {@link #SUSPENDED_MILLIS_MIN}, deadlines
 * pass early, which only causes unknown outcomes. A hypervisor pause that stops both clocks is not
 * detected.
 */
public final class SuspendProofClock implements Clock {
  /**
   * Smaller differences are not applied until they add up, so that ordinary clock corrections are
   * ignored.
   */
  private static final long SUSPENDED_MILLIS_MIN = 600_000;

  private final Clock clock;
  private volatile Offset offset;

  /**
   * The last known relation of the two clocks.
   *
   * @param wallMillis how far the wall clock is ahead of the monotonic one
   * @param missedNanos the time that the monotonic clock did not count
   */
  private record Offset(long wallMillis, long missedNanos) {}

  public SuspendProofClock(Clock clock) {
    this.clock = clock;
    this.offset = new Offset(wallAheadMillis(clock.nanos()), 0);
  }

  @Override
  public long nanos() {
    long nanos = clock.nanos();
    long missedMillis = wallAheadMillis(nanos) - offset.wallMillis();
    if (missedMillis < 0 || missedMillis >= SUSPENDED_MILLIS_MIN) {
      updateOffset();
    }
    return nanos + offset.missedNanos();
  }

  private synchronized void updateOffset() {
    long wallMillis = wallAheadMillis(clock.nanos());
    long missedMillis = wallMillis - offset.wallMillis();
    if (missedMillis < 0) {
      offset = new Offset(wallMillis, offset.missedNanos());
    } else if (missedMillis >= SUSPENDED_MILLIS_MIN) {
      offset = new Offset(wallMillis, offset.missedNanos() + missedMillis * 1_000_000);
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
