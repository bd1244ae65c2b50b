package io.oncefs.ops.bench.measure;

import java.time.Duration;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** A latency histogram with three significant digits. Values are capped at two minutes. */
public final class Latencies {
  private static final long MAX_NANOS = Duration.ofMinutes(2).toNanos();
  private static final int SIGNIFICANT_DIGITS = 3;
  private static final double MICRO = 1_000;

  private final Histogram histogram;

  public Latencies() {
    this(new ConcurrentHistogram(MAX_NANOS, SIGNIFICANT_DIGITS));
  }

  private Latencies(Histogram histogram) {
    this.histogram = histogram;
  }

  /** Records a latency. Thread-safe. */
  public void add(long nanos) {
    histogram.recordValue(Math.max(0, Math.min(MAX_NANOS, nanos)));
  }

  /** Returns a copy, because percentiles cannot be read while values are being added. */
  public Latencies snapshot() {
    return new Latencies(histogram.copy());
  }

  public void reset() {
    histogram.reset();
  }

  public long count() {
    return histogram.getTotalCount();
  }

  public double micros(double percentile) {
    return histogram.getValueAtPercentile(percentile) / MICRO;
  }

  public double maxMicros() {
    return histogram.getMaxValue() / MICRO;
  }

  double meanMicros() {
    return histogram.getMean() / MICRO;
  }
}
