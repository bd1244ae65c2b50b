package io.oncefs.master.ratis.workaround;

import static io.oncefs.master.ratis.TestQuorum.until;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A rest lasts a day here: one that is taken wrongly is the end of the test. */
@Timeout(30)
class FollowerPaceTest {
  private final Semaphore resting = new Semaphore(1);
  private final FollowerPace pace = new FollowerPace(resting, Duration.ofDays(1));
  private final ExecutorService sender = Executors.newSingleThreadExecutor();

  @AfterEach
  void end() {
    sender.shutdownNow();
  }

  /** Entries 6 and 7 are committed without it. */
  private Future<Boolean> rest() {
    Future<Boolean> rested =
        sender.submit(
            () -> {
              pace.pauseIfSpare(5, 5);
              pace.pauseIfSpare(7, 5);
              return true;
            });
    until(() -> resting.availablePermits() == 0);
    return rested;
  }

  @Test
  void oneThatHasAllThatIsCommittedMayBeNeeded() throws InterruptedException {
    pace.pauseIfSpare(6, 6);
    pace.pauseIfSpare(7, 7);
  }

  @Test
  void oneThatLagsWhileNothingIsCommittedMayBeNeeded() throws InterruptedException {
    pace.pauseIfSpare(900, -1);
    pace.pauseIfSpare(900, 7);
  }

  @Test
  void whileOneRestsNoOtherDoes() throws InterruptedException {
    var unused = rest();
    FollowerPace other = new FollowerPace(resting, Duration.ofDays(1));
    other.pauseIfSpare(7, 7);
    other.pauseIfSpare(8, 7);
  }

  @Test
  void aReaderEndsTheRestAndThereIsNoneUntilItHasWhatItWaitsFor() throws Exception {
    Future<Boolean> rested = rest();
    pace.expedite(7);
    assertTrue(rested.get());
    pace.pauseIfSpare(9, 6);
  }

  @Test
  void oneThatGotTheEntryAfterTheCommitIndexIsToldThatAgainOnce() {
    pace.expedite(7);
    assertFalse(pace.shouldResendCommit(6, 6));
    assertTrue(pace.shouldResendCommit(7, 6));
    assertFalse(pace.shouldResendCommit(7, 6), "one that is down would be told without end");
    pace.expedite(8);
    assertFalse(pace.shouldResendCommit(8, 8));
  }

  @Test
  void oneWhoseSenderEndsMakesRoomForAnother() {
    rest().cancel(true);
    until(() -> resting.availablePermits() == 1);
  }
}
