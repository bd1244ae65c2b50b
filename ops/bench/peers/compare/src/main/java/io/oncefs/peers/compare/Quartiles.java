package io.oncefs.peers.compare;

import com.google.common.math.Quantiles;
import java.util.Map;
import java.util.Objects;
import java.util.stream.DoubleStream;

/** The quartiles of a sample, interpolated linearly between its values. */
record Quartiles(double lower, double median, double upper) {
  static Quartiles of(DoubleStream sample) {
    Map<Integer, Double> values = Quantiles.quartiles().indexes(1, 2, 3).compute(sample.toArray());
    return new Quartiles(
        Objects.requireNonNull(values.get(1)),
        Objects.requireNonNull(values.get(2)),
        Objects.requireNonNull(values.get(3)));
  }
}
