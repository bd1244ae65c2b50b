package io.oncefs.runtime;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class InlineReadPolicyTest {
  private static final long MILLIS = 1_000_000;

  private final ManualClock clock = new ManualClock();
  private final InlineReadPolicy policy = new InlineReadPolicy(clock);

  @Test
  void quickSmallReadsRunInline() {
    for (int i = 0; i < 100; i++) {
      assertTrue(read(4_096, MILLIS / 2));
    }
  }

  @Test
  void largeReadsNeverRunInline() {
    assertFalse(read(1 << 20, 0));
  }

  @Test
  void toleratesOnePreemptedRead() {
    assertTrue(read(1, 15 * MILLIS));
    assertTrue(read(1, 0));
  }

  @Test
  void slowReadsTakeAtMostAFiftiethOfTheTime() {
    long began = clock.nanos();
    long waited = 0;
    while (clock.nanos() - began < 20_000 * MILLIS) {
      waited += read(1, 10 * MILLIS) ? 10 * MILLIS : 0;
      clock.advance(MILLIS);
    }
    assertTrue(waited >= 380 * MILLIS && waited <= 450 * MILLIS, waited + " ns");
  }

  @Test
  void noReadStartsWhileAnotherIsSlow() {
    assertTrue(
        policy.tryInline(
            1,
            () -> {
              assertTrue(read(1, 9 * MILLIS / 10), "quick so far");
              assertTrue(read(1, 9 * MILLIS / 10));
              assertFalse(read(1, 0));
              return true;
            }));
    assertTrue(read(1, 0));
  }

  @Test
  void reportsAReadThatWasNotAnswered() {
    assertFalse(policy.tryInline(1, () -> false));
  }

  private boolean read(int bytes, long nanos) {
    return policy.tryInline(
        bytes,
        () -> {
          clock.advance(nanos);
          return true;
        });
  }
}
