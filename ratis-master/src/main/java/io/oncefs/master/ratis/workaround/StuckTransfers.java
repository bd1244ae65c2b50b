package io.oncefs.master.ratis.workaround;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.util.JavaUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader step down if Ratis has not forgotten a failed transfer of its leadership.
 *
 * <p>If a transfer fails before it has begun to wait, Ratis 3.3.1 keeps it pending, and refuses
 * every write until the leader changes (RATIS-2834).
 */
public final class StuckTransfers {
  private static final Logger LOG = LoggerFactory.getLogger(StuckTransfers.class);

  private final Supplier<CompletableFuture<?>> emptyChange;
  private final Supplier<CompletableFuture<?>> stepDown;

  /**
   * Creates the workaround.
   *
   * @param emptyChange asks for the present voters, which Ratis refuses like a write
   */
  public StuckTransfers(
      Supplier<CompletableFuture<?>> emptyChange, Supplier<CompletableFuture<?>> stepDown) {
    this.emptyChange = emptyChange;
    this.stepDown = stepDown;
  }

  /** Returns the outcome of a transfer, once it can no longer block writes. */
  public <T> CompletableFuture<T> guard(CompletableFuture<T> transfer) {
    return transfer.exceptionallyCompose(failure -> recover().thenCompose(done -> transfer));
  }

  private CompletableFuture<Boolean> recover() {
    return emptyChange
        .get()
        .handle((reply, refusal) -> isSteppingDown(refusal))
        .thenCompose(this::stepDownIf);
  }

  private CompletableFuture<Boolean> stepDownIf(boolean stuck) {
    if (!stuck) {
      return CompletableFuture.completedFuture(false);
    }
    LOG.warn("stepping down, because a failed transfer of the leadership blocks all changes");
    return stepDown.get().handle((reply, failure) -> failure == null);
  }

  private static boolean isSteppingDown(@Nullable Throwable refusal) {
    return refusal != null
        && JavaUtils.unwrapCompletionException(refusal) instanceof LeaderSteppingDownException;
  }
}
