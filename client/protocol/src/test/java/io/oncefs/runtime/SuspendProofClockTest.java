package io.oncefs.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class SuspendProofClockTest {
  private static final long MILLIS = 1_000_000;
  private static final long MINUTE_MILLIS = 60_000;
  private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;

  private long nowNanos = 17;
  private long wallMillis = 1_800_000_000_000L;

  private final SuspendProofClock clock =
      new SuspendProofClock(
          new Clock() {
            @Override
            public long nanos() {
              return nowNanos;
            }

            @Override
            public long wallMillis() {
              return wallMillis;
            }
          });

  @Test
  void countsTheTimeOfASuspension() {
    advance(5);
    wallMillis += 7 * 24 * HOUR_MILLIS;
    assertEquals(17 + (7 * 24 * HOUR_MILLIS + 5) * MILLIS, clock.nanos());
    advance(5);
    assertEquals(17 + (7 * 24 * HOUR_MILLIS + 10) * MILLIS, clock.nanos());
  }

  @Test
  void shortSuspendsAddUp() {
    for (int i = 0; i < 7; i++) {
      wallMillis += 3 * MINUTE_MILLIS;
      assertEquals(
          17 + (i + 1) / 4 * (12 * MINUTE_MILLIS * MILLIS),
          clock.nanos(),
          () -> "at " + wallMillis);
    }
  }

  @Test
  void aWallClockThatIsSetBackChangesNothing() {
    wallMillis -= 24 * HOUR_MILLIS;
    assertEquals(17, clock.nanos());
    wallMillis += 2 * HOUR_MILLIS;
    assertEquals(17 + 2 * HOUR_MILLIS * MILLIS, clock.nanos());
  }

  private void advance(long millis) {
    nowNanos += millis * MILLIS;
    wallMillis += millis;
  }
}
