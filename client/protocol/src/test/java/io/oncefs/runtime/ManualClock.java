package io.oncefs.runtime;

/**
 * A clock that moves only when a test advances it. It starts shortly before its nanoseconds
 * overflow.
 */
public final class ManualClock implements Clock {
  private volatile long nanos = Long.MAX_VALUE - 10_000_000L;

  public synchronized void advance(long byNanos) {
    nanos += byNanos;
  }

  @Override
  public long nanos() {
    return nanos;
  }

  @Override
  public long wallMillis() {
    return 0;
  }
}
