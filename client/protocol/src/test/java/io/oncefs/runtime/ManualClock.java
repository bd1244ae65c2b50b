package io.oncefs.runtime;

/** Stands still until a test moves it; begins shortly before its nanoseconds overflow. */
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
