package io.oncefs.runtime;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class InlineReadPolicyTest {
  private static final long MILLIS = 1_000_000;

  private final ManualClock clock = new ManualClock();
  private final InlineReadPolicy pace = new InlineReadPolicy(clock);

  @Test
  void smallReadsRunWhereTheyArriveWhileTheyAreQuick() {
    for (int i = 0; i < 100; i++) {
      assertTrue(runs(4_096, MILLIS / 2));
    }
  }

  @Test
  void largeOnesNever() {
    assertFalse(runs(1 << 20, 0));
  }

  @Test
  void oneThatWasInterruptedChangesNothing() {
    assertTrue(runs(1, 15 * MILLIS));
    assertTrue(runs(1, 0));
  }

  @Test
  void slowOnesTakeAtMostAFiftiethOfTheTime() {
    long began = clock.nanos();
    long waited = 0;
    while (clock.nanos() - began < 20_000 * MILLIS) {
      waited += runs(1, 10 * MILLIS) ? 10 * MILLIS : 0;
      clock.advance(MILLIS);
    }
    assertTrue(waited >= 380 * MILLIS && waited <= 450 * MILLIS, waited + " ns");
  }

  @Test
  void noOtherBeginsWhileOneIsSlow() {
    assertTrue(
        pace.runs(
            1,
            () -> {
              assertTrue(runs(1, 9 * MILLIS / 10), "quick so far");
              assertTrue(runs(1, 9 * MILLIS / 10));
              assertFalse(runs(1, 0));
              return true;
            }));
    assertTrue(runs(1, 0));
  }

  @Test
  void whatIsNotThereYetIsNotAnswered() {
    assertFalse(pace.runs(1, () -> false));
  }

  private boolean runs(int bytes, long nanos) {
    return pace.runs(
        bytes,
        () -> {
          clock.advance(nanos);
          return true;
        });
  }
}
