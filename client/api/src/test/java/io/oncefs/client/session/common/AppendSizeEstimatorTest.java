package io.oncefs.client.session.common;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class AppendSizeEstimatorTest {
  private final AppendSizeEstimator size = new AppendSizeEstimator();

  @Test
  void theFirstAppendSetsTheEstimateAndOneLargeAppendDoesNotChangeIt() {
    assertTrue(size.isSmall());
    size.add(1 << 20);
    assertFalse(size.isSmall());
    for (int i = 0; i < 100; i++) {
      size.add(1_000);
    }
    assertTrue(size.isSmall());
    size.add(512 << 10);
    assertTrue(size.isSmall());
    for (int i = 0; i < 3; i++) {
      size.add(1 << 20);
    }
    assertFalse(size.isSmall());
  }
}
