package io.oncefs.runtime.metrics;

import com.codahale.metrics.ExponentiallyDecayingReservoir;
import com.codahale.metrics.Histogram;
import java.util.stream.LongStream;

/** A histogram that also counts its values in buckets, one for each power of four. */
public final class BucketedHistogram extends Histogram {
  private final Buckets buckets;

  /** Creates one whose bounds run from {@code lowest} to at most {@code highest}. */
  public BucketedHistogram(long lowest, long highest) {
    super(new ExponentiallyDecayingReservoir());
    this.buckets =
        new Buckets(
            LongStream.iterate(lowest, each -> each <= highest, each -> 4 * each).toArray());
  }

  @Override
  public void update(long value) {
    super.update(value);
    buckets.add(value);
  }

  public Buckets buckets() {
    return buckets;
  }
}
