package io.oncefs.client.session.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReadSizeEstimatorTest {
  private final SimScheduler scheduler = new SimScheduler(1);
  private final ReadSizeEstimator speed =
      new ReadSizeEstimator(
          new SimHost(scheduler, (what, cause) -> {}).clock(), TimeUnit.SECONDS.toNanos(2));

  /** What is in time after all that was in time has ended so. */
  private int after(long millis, boolean came) {
    CompletableFuture<Boolean> piece = new CompletableFuture<>();
    CompletableFuture<Boolean> timed = speed.timed(speed.bytesInTime(), () -> piece);
    Failure failure = Failure.of(Failure.Kind.UNAVAILABLE, "no replica");
    scheduler.after(
        TimeUnit.MILLISECONDS.toNanos(millis),
        came
            ? () -> piece.complete(true)
            : () -> piece.completeExceptionally(new OperationFailed(failure)));
    while (!timed.isDone()) {
      scheduler.step();
    }
    return speed.bytesInTime();
  }

  @Test
  void itIsWhatWouldComeInAQuarterOfTheTimeout() {
    assertEquals(640 << 10, after(50, true));
    assertEquals(160 << 10, after(2_000, true));
  }

  @Test
  void aServerThatIsFarAwayIsNotAskedForLessAndLess() {
    assertEquals(ReadSizeEstimator.FIRST_BYTES, after(600, true));
  }

  @Test
  void aQuickFailureIsNoSpeed() {
    assertEquals(ReadSizeEstimator.FIRST_BYTES, after(1, false));
  }
}
