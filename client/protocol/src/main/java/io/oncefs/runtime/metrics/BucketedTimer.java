package io.oncefs.runtime.metrics;

import com.codahale.metrics.Timer;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** A timer that also counts its durations in buckets from 50 microseconds to 30 seconds. */
public final class BucketedTimer extends Timer {
  private static final long[] BOUNDS_NANOS =
      LongStream.of(
              50,
              100,
              250,
              500,
              1_000,
              2_500,
              5_000,
              10_000,
              25_000,
              50_000,
              100_000,
              250_000,
              500_000,
              1_000_000,
              2_500_000,
              10_000_000,
              30_000_000)
          .map(TimeUnit.MICROSECONDS::toNanos)
          .toArray();

  private final Buckets buckets = new Buckets(BOUNDS_NANOS);

  @Override
  public void update(long duration, TimeUnit unit) {
    super.update(duration, unit);
    if (duration >= 0) {
      buckets.add(unit.toNanos(duration));
    }
  }

  /** Returns the buckets, in nanoseconds. */
  public Buckets buckets() {
    return buckets;
  }
}
