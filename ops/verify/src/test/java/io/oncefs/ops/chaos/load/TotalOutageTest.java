package io.oncefs.ops.chaos.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.DeadlineExceeded;
import io.oncefs.client.NotFound;
import io.oncefs.client.Unavailable;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Checks that an outage excuses nothing but the timeouts that it must cause. */
class TotalOutageTest {
  private final TotalOutage outage = new TotalOutage();

  private static long second(int number) {
    return Duration.ofSeconds(number).toNanos();
  }

  @Test
  void excusesTimeoutsOnceItHasLastedAboutAsLongAsTheyDo() {
    outage.begin(second(100));
    assertFalse(outage.excuse(new Unavailable("gave up early"), second(120)));
    assertTrue(outage.excuse(new Unavailable("not done"), second(129)));
    assertTrue(outage.excuse(new DeadlineExceeded("in doubt"), second(130)));
    assertEquals(2, outage.end());
  }

  @Test
  void excusesNoOtherFailure() {
    outage.begin(second(100));
    assertFalse(outage.excuse(new NotFound("/chaos/one"), second(130)));
    assertEquals(0, outage.end());
  }

  @Test
  void excusesNothingBeforeOrAfterIt() {
    assertFalse(outage.excuse(new Unavailable("not done"), second(100)));
    outage.begin(second(100));
    assertEquals(0, outage.end());
    assertFalse(outage.excuse(new Unavailable("not done"), second(200)));
  }
}
