package io.oncefs.master.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RepairScheduleTest {
  private static final boolean CLEAN = true;

  private final RepairSchedule schedule = new RepairSchedule(0);

  private static long seconds(long count) {
    return TimeUnit.SECONDS.toNanos(count);
  }

  /**
   * Checks once a second, and returns the second in which the next round begins; -1 if none does.
   */
  private long nextStart(long from, long within, String inputs) {
    for (long second = from + 1; second <= from + within; second++) {
      assertTrue(schedule.isCheckDue(seconds(second)));
      schedule.beginIfDue(seconds(second), inputs);
      if (schedule.isRunning()) {
        return second;
      }
      assertFalse(schedule.isCheckDue(seconds(second) + 1), "once a second is enough");
    }
    return -1;
  }

  @Test
  void aRoundWithAProblemIsRepeatedSoon() {
    assertTrue(schedule.isRunning());
    schedule.end(seconds(100), !CLEAN);
    assertFalse(schedule.isCheckDue(seconds(100)));
    assertEquals(101, nextStart(100, 9, "same"));
    schedule.end(seconds(200), !CLEAN);
    assertEquals(201, nextStart(200, 9, "same"));
  }

  @Test
  void pausesForNineTimesTheLengthOfACleanRound() {
    schedule.end(seconds(100), CLEAN);
    assertEquals(101, nextStart(100, 9, "same"), "the first round's inputs are unknown");
    schedule.end(seconds(201), CLEAN);
    assertEquals(201 + 900, nextStart(201, 2_000, "same"));
  }

  @Test
  void changedInputsEndThePause() {
    schedule.end(seconds(100), CLEAN);
    assertEquals(101, nextStart(100, 9, "same"));
    schedule.end(seconds(201), CLEAN);
    assertEquals(-1, nextStart(201, 50, "same"));
    assertEquals(252, nextStart(251, 9, "another server"));
    schedule.end(seconds(352), CLEAN);
    assertEquals(353, nextStart(352, 9, "another server, and one more during the round"));
  }

  @Test
  void aShortRoundIsFollowedByTheNextAfterASecond() {
    schedule.end(0, CLEAN);
    assertEquals(1, nextStart(0, 9, "same"));
    schedule.end(seconds(1), CLEAN);
    assertEquals(2, nextStart(1, 9, "same"));
  }
}
