package io.oncefs.runtime.real;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.runtime.ManualClock;
import org.junit.jupiter.api.Test;

class PollingTest {
  private static final long MICROS = 1_000;
  private static final long MILLIS = 1_000_000;
  private static final long SECOND = 1_000_000_000;
  private static final long LOOK_NANOS = 10 * MICROS;

  private final ManualClock clock = new ManualClock();
  private final Polling polling = new Polling(clock);
  private long polledNanos;

  @Test
  void shortWaitsInARowAreAllPolled() {
    var unused = polledShare(100 * MICROS, LOOK_NANOS, SECOND);
    assertEquals(1.0, polledShare(100 * MICROS, LOOK_NANOS, SECOND));
  }

  @Test
  void oneLongWaitAmongThemEndsAtTheLimitAndChangesNothing() {
    var unused = polledShare(100 * MICROS, LOOK_NANOS, SECOND);
    polledNanos = 0;
    assertFalse(await(900 * MICROS, LOOK_NANOS));
    assertEquals(Polling.LIMIT_NANOS, polledNanos);
    assertTrue(await(100 * MICROS, LOOK_NANOS));
  }

  @Test
  void waitsThatOutlastThePollTakeAHundredthOfTheTime() {
    double share = polledShare(900 * MICROS, LOOK_NANOS, 20 * SECOND);
    assertEquals(1.0 / Polling.PARTS, share, 0.001);
  }

  @Test
  void waitsThatEndInTimeButTakeLongerThanSleepCostsAreHardlyPolled() {
    double share = polledShare(2 * Polling.WORTH_NANOS, LOOK_NANOS, 20 * SECOND);
    assertEquals(2.0 / Polling.PARTS, share, 0.002);
  }

  @Test
  void aProcessorThatComesBackLateIsSeldomGivenAway() {
    assertTrue(polledShare(100 * MICROS, 4 * MILLIS, 20 * SECOND) < 1.1 / Polling.PARTS);
  }

  @Test
  void whoWaitsNowAndThenNeverPolls() {
    for (int i = 0; i < 1_000; i++) {
      clock.advance(2 * Polling.SERIES_NANOS);
      assertFalse(await(50 * MICROS, LOOK_NANOS));
    }
  }

  @Test
  void aProcessThatWasStoppedInAPollIsBackToItSoon() {
    var unused = polledShare(100 * MICROS, LOOK_NANOS, SECOND);
    assertTrue(await(100 * MICROS, 3_600 * SECOND));
    unused = polledShare(100 * MICROS, LOOK_NANOS, 2 * SECOND);
    assertEquals(1.0, polledShare(100 * MICROS, LOOK_NANOS, SECOND));
  }

  @Test
  void aLongGoodTimeDoesNotPayForALongBadOne() {
    var unused = polledShare(20 * MICROS, LOOK_NANOS, 2 * SECOND);
    assertTrue(polledShare(900 * MICROS, LOOK_NANOS, SECOND) < 0.03);
  }

  /** Of so much time with one wait behind the other. */
  private double polledShare(long waitNanos, long lookNanos, long forNanos) {
    long began = clock.nanos();
    polledNanos = 0;
    while (clock.nanos() - began < forNanos) {
      boolean unused = await(waitNanos, lookNanos);
    }
    return (double) polledNanos / (clock.nanos() - began);
  }

  /** Whether the poll saw its end; what is left of it is slept. */
  private boolean await(long waitNanos, long lookNanos) {
    long began = clock.nanos();
    boolean seen =
        polling.until(
            () -> {
              clock.advance(lookNanos);
              return clock.nanos() - began >= waitNanos;
            });
    long took = clock.nanos() - began;
    polledNanos += took;
    clock.advance(Math.max(0, waitNanos - took));
    return seen;
  }
}
