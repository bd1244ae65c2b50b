package io.oncefs.wire;

import static io.grpc.netty.shaded.io.netty.channel.SelectStrategy.SELECT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.runtime.ManualClock;
import io.oncefs.runtime.real.Polling;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BusyPollTest {
  private static final int NEVER = Integer.MAX_VALUE;

  private final ManualClock clock = new ManualClock();
  private final Polling polling = new Polling(clock);
  private boolean expected = true;
  private int looks;
  private int taskAtLook = NEVER;
  private final BusyPoll vigil = new BusyPoll(polling, () -> expected, () -> looks >= taskAtLook);

  @BeforeEach
  void beginASeriesWithCredit() {
    clock.advance(1_000_000_000L);
    boolean unused = polling.until(() -> true);
  }

  @Test
  void socketsThatAPollFindsReadyAreHandedOn() throws Exception {
    assertEquals(2, strategy(false, 3));
    assertEquals(3, looks);
  }

  @Test
  void aTaskEndsThePoll() throws Exception {
    taskAtLook = 3;
    assertEquals(0, strategy(false, NEVER));
    assertEquals(3, looks);
  }

  @Test
  void theThreadSleepsIfNothingComes() throws Exception {
    assertEquals(SELECT, strategy(false, NEVER));
  }

  @Test
  void itSleepsAtOnceIfNothingIsExpected() throws Exception {
    expected = false;
    assertEquals(SELECT, strategy(false, 1));
    assertEquals(0, looks);
  }

  @Test
  void withTasksItLooksOnceAndDoesNotSleep() throws Exception {
    assertEquals(0, strategy(true, NEVER));
    assertEquals(1, looks);
  }

  /** Two sockets are told to be ready at that look, and at no other. */
  private int strategy(boolean tasks, int readyAtLook) throws Exception {
    return vigil.calculateStrategy(
        () -> {
          clock.advance(10_000);
          return ++looks == readyAtLook ? 2 : 0;
        },
        tasks);
  }
}
