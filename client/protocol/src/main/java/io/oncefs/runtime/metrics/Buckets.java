package io.oncefs.runtime.metrics;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.DoubleStream;

/** Counts values in buckets with fixed upper bounds, as a Prometheus histogram does. */
public final class Buckets {
  private final long[] bounds;

  /** One more than there are bounds: the last has no upper bound. */
  private final LongAdder[] counts;

  private final LongAdder sum = new LongAdder();

  Buckets(long[] bounds) {
    this.bounds = bounds;
    this.counts = new LongAdder[bounds.length + 1];
    Arrays.setAll(counts, each -> new LongAdder());
  }

  void add(long value) {
    int found = Arrays.binarySearch(bounds, value);
    counts[found < 0 ? -found - 1 : found].increment();
    sum.add(value);
  }

  /** Returns the inclusive upper bounds in ascending order, divided by the unit, and infinity. */
  public double[] bounds(double unit) {
    return DoubleStream.concat(
            Arrays.stream(bounds).mapToDouble(each -> each / unit),
            DoubleStream.of(Double.POSITIVE_INFINITY))
        .toArray();
  }

  /** Returns the number of values in each bucket, without those in lower buckets. */
  public long[] counts() {
    return Arrays.stream(counts).mapToLong(LongAdder::sum).toArray();
  }

  public long sum() {
    return sum.sum();
  }
}
