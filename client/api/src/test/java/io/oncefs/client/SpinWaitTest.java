package io.oncefs.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.runtime.ManualClock;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class SpinWaitTest {
  private final ManualClock clock = new ManualClock();
  private int alerts;
  private final SpinWait waits = new SpinWait.Awake(clock, () -> alerts++);

  @BeforeEach
  void beginASeriesWithCredit() throws OnceFsException {
    clock.advance(1_000_000_000L);
    assertEquals("slept", waits.await(new Answer()));
  }

  @Test
  void aLoneCallerPollsAndAlertsTheNetwork() throws OnceFsException {
    assertEquals("polled", waits.await(new Answer()));
    assertEquals(2, alerts);
  }

  @Test
  void aCallerBesideAnotherOneSleeps() throws OnceFsException {
    Answer first =
        new Answer() {
          @Override
          public String get() {
            try {
              return waits.await(new Answer());
            } catch (OnceFsException impossible) {
              throw new AssertionError(impossible);
            }
          }
        };
    assertEquals("slept", waits.await(first));
    assertEquals("polled", waits.await(new Answer()));
  }

  @Test
  void aCallerThatWasInterruptedHearsOfItThoughItWouldNotHaveToSleep() throws OnceFsException {
    Thread.currentThread().interrupt();
    assertThrows(Interrupted.class, () -> waits.await(new Answer()));
    assertTrue(Thread.interrupted());
    assertEquals("polled", waits.await(new Answer()));
  }

  /** Comes at the third look, or when somebody sleeps for it; says which it was. */
  private static class Answer extends CompletableFuture<String> {
    private int looks;

    @Override
    public boolean isDone() {
      return ++looks >= 3;
    }

    @Override
    public String get() throws InterruptedException {
      if (looks >= 3) {
        return "polled";
      }
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      return "slept";
    }
  }
}
