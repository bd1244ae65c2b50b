package io.oncefs.client;

import io.oncefs.runtime.Clock;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends one kind of request that a cluster may be too old for, and remembers for a while if it is.
 */
final class NewerRequest {
  private static final long RECHECK_NANOS = TimeUnit.MINUTES.toNanos(1);

  interface Call<T> {
    T run() throws OnceFsException;
  }

  private final Clock clock;
  private volatile long tryFromNanos;

  NewerRequest(Clock clock) {
    this.clock = clock;
    this.tryFromNanos = clock.nanos();
  }

  /** Returns the result, or null if the cluster is too old and nothing was changed. */
  <T> @Nullable T attempt(Call<T> call) throws OnceFsException {
    if (clock.nanos() - tryFromNanos < 0) {
      return null;
    }
    try {
      return call.run();
    } catch (UpgradeRequired tooOld) {
      tryFromNanos = clock.nanos() + RECHECK_NANOS;
      return null;
    }
  }
}
