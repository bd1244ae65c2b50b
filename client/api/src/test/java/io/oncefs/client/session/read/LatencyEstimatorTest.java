package io.oncefs.client.session.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class LatencyEstimatorTest {
  private static final long MICROS = 1_000;

  private final LatencyEstimator estimator = new LatencyEstimator();

  @Test
  void aFewSamplesCanOnlyRaiseTheEstimate() {
    add(50, 200 * MICROS);
    assertEquals(LatencyEstimator.INITIAL_NANOS, estimator.nanos());
    add(1, 400_000 * MICROS);
    assertTrue(estimator.nanos() >= 400_000 * MICROS, "" + estimator.nanos());
  }

  @Test
  void estimatesThe99thPercentile() {
    add(990, 200 * MICROS);
    add(10, 90_000 * MICROS);
    assertTrue(
        estimator.nanos() >= 200 * MICROS && estimator.nanos() <= 400 * MICROS,
        "" + estimator.nanos());
    add(10, 90_000 * MICROS);
    assertTrue(estimator.nanos() >= 90_000 * MICROS, "" + estimator.nanos());
  }

  @Test
  void forgetsOldSamples() {
    add(100_000, 90_000 * MICROS);
    for (int i = 0; i < 40; i++) {
      estimator.nanos();
      add(2_000, 200 * MICROS);
    }
    assertTrue(estimator.nanos() <= 400 * MICROS, "" + estimator.nanos());
  }

  private void add(int times, long nanos) {
    for (int i = 0; i < times; i++) {
      estimator.add(nanos);
    }
  }
}
