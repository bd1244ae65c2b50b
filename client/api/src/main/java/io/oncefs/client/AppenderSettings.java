package io.oncefs.client;

import io.oncefs.client.core.WriterSettings;
import io.oncefs.client.flow.ByteBudget;
import io.oncefs.common.Checks;
import java.time.Duration;
import java.util.Objects;

/**
 * How an appender behaves.
 *
 * @param maxUnacked bytes that may be unacknowledged before {@code append*} blocks
 * @param maxBlock how long it blocks before it throws {@link Unavailable}; 0 for not at all
 */
record AppenderSettings(WriterSettings terms, long maxUnacked, Duration maxBlock) {
  AppenderSettings {
    Checks.argument(maxUnacked >= 1, "maxUnacked must be at least 1, got %s", maxUnacked);
    Checks.argument(
        !Objects.requireNonNull(maxBlock, "maxBlock").isNegative(),
        "maxBlock must not be negative, got %s",
        maxBlock);
  }

  AppenderSettings withDeliveryTimeout(Duration timeout) {
    return new AppenderSettings(
        terms.withDelivery(ByteBudget.nanos(timeout)), maxUnacked, maxBlock);
  }

  AppenderSettings withMaxUnacked(long bytes) {
    return new AppenderSettings(terms, bytes, maxBlock);
  }

  AppenderSettings withMaxBlock(Duration duration) {
    return new AppenderSettings(terms, maxUnacked, duration);
  }
}
