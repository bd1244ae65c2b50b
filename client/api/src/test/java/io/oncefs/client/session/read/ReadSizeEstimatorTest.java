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
  private final ReadSizeEstimator estimator =
      new ReadSizeEstimator(
          new SimHost(scheduler, (what, cause) -> {}).clock(), TimeUnit.SECONDS.toNanos(2));

  /** Runs a read of the estimated size that takes this long, and returns the new estimate. */
  private int estimateAfter(long millis, boolean succeeds) {
    CompletableFuture<Boolean> piece = new CompletableFuture<>();
    CompletableFuture<Boolean> timed = estimator.timed(estimator.bytesInTime(), () -> piece);
    Failure failure = Failure.of(Failure.Kind.UNAVAILABLE, "no replica");
    scheduler.after(
        TimeUnit.MILLISECONDS.toNanos(millis),
        succeeds
            ? () -> piece.complete(true)
            : () -> piece.completeExceptionally(new OperationFailed(failure)));
    while (!timed.isDone()) {
      scheduler.step();
    }
    return estimator.bytesInTime();
  }

  @Test
  void estimatesWhatArrivesInAQuarterOfTheTimeout() {
    assertEquals(640 << 10, estimateAfter(50, true));
    assertEquals(160 << 10, estimateAfter(2_000, true));
  }

  @Test
  void aSlightlyLateReplyKeepsTheEstimate() {
    assertEquals(ReadSizeEstimator.INITIAL_BYTES, estimateAfter(600, true));
  }

  @Test
  void aQuickFailureDoesNotRaiseTheEstimate() {
    assertEquals(ReadSizeEstimator.INITIAL_BYTES, estimateAfter(1, false));
  }
}
