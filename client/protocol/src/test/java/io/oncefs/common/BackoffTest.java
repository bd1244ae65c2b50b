package io.oncefs.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import org.junit.jupiter.api.Test;

class BackoffTest {
  @Test
  void pausesDoubleUpToTheCapAndNeverOverflow() {
    long previous = 0;
    for (int doublings = 0; doublings < 200; doublings++) {
      long expected =
          BigInteger.valueOf(3)
              .shiftLeft(doublings)
              .min(BigInteger.valueOf(Long.MAX_VALUE))
              .longValue();
      previous = Backoff.after(previous, 3, Long.MAX_VALUE);
      assertEquals(expected, previous);
      assertEquals(expected, Backoff.doubled(3, doublings, Long.MAX_VALUE));
      assertEquals(Math.min(expected, 100), Backoff.doubled(3, doublings, 100));
    }
  }

  @Test
  void jitterTakesAtMostHalfOfAPause() {
    Backoff backoff = new Backoff(1_000, 8_000, 1);
    for (int round = 0; round < 100; round++) {
      for (long nominal : new long[] {1_000, 2_000, 4_000, 8_000, 8_000}) {
        long pause = backoff.nextNanos();
        assertTrue(pause >= nominal / 2 && pause <= nominal, pause + " for " + nominal);
      }
      backoff.reset();
    }
  }
}
