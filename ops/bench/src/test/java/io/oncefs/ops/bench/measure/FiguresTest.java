package io.oncefs.ops.bench.measure;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

class FiguresTest {
  @Test
  void aMeasurementWithoutOperationsHasNoCosts() {
    Sample before = new Sample(0, Map.of("client", 1.0), 1, 0, 0);
    Sample after = new Sample(1_000_000_000, Map.of("client", 2.0), 2, 0, 5);
    assertFalse(Figures.ofOperations("txn", 0, new Latencies(), before, after).hasCompletedWork());
    assertTrue(Figures.ofOperations("txn", 1, new Latencies(), before, after).hasCompletedWork());
  }
}
