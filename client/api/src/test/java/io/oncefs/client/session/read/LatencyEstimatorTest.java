package io.oncefs.client.session.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class LatencyEstimatorTest {
  private static final long MICROS = 1_000;

  private final LatencyEstimator wait = new LatencyEstimator();

  @Test
  void aFewAnswersSaySomethingOnlyIfTheyAreSlow() {
    add(50, 200 * MICROS);
    assertEquals(LatencyEstimator.FIRST_NANOS, wait.nanos());
    add(1, 400_000 * MICROS);
    assertTrue(wait.nanos() >= 400_000 * MICROS, "" + wait.nanos());
  }

  @Test
  void nearlyAllAnswersCameWithinIt() {
    add(990, 200 * MICROS);
    add(10, 90_000 * MICROS);
    assertTrue(wait.nanos() >= 200 * MICROS && wait.nanos() <= 400 * MICROS, "" + wait.nanos());
    add(10, 90_000 * MICROS);
    assertTrue(wait.nanos() >= 90_000 * MICROS, "" + wait.nanos());
  }

  @Test
  void whatWasUsualIsForgotten() {
    add(100_000, 90_000 * MICROS);
    for (int i = 0; i < 40; i++) {
      wait.nanos();
      add(2_000, 200 * MICROS);
    }
    assertTrue(wait.nanos() <= 400 * MICROS, "" + wait.nanos());
  }

  private void add(int times, long nanos) {
    for (int i = 0; i < times; i++) {
      wait.add(nanos);
    }
  }
}
