package io.oncefs.client;

import io.oncefs.client.core.WriterSettings;
import io.oncefs.client.flow.ByteBudget;
import io.oncefs.common.Checks;
import java.time.Duration;
import java.util.Objects;

/**
 * The settings of an appender.
 *
 * @param maxUnacked how many bytes may be unacknowledged before an append blocks
 * @param maxBlock how long an append blocks before it throws {@link Unavailable}; may be zero
 */
record AppenderSettings(WriterSettings writerSettings, long maxUnacked, Duration maxBlock) {
  AppenderSettings {
    Checks.argument(maxUnacked >= 1, "maxUnacked must be at least 1, got %s", maxUnacked);
    Checks.argument(
        !Objects.requireNonNull(maxBlock, "maxBlock").isNegative(),
        "maxBlock must not be negative, got %s",
        maxBlock);
  }

  AppenderSettings withDeliveryTimeout(Duration timeout) {
    return new AppenderSettings(
        writerSettings.withDelivery(ByteBudget.nanos(timeout)), maxUnacked, maxBlock);
  }

  AppenderSettings withMaxUnacked(long bytes) {
    return new AppenderSettings(writerSettings, bytes, maxBlock);
  }

  AppenderSettings withMaxBlock(Duration duration) {
    return new AppenderSettings(writerSettings, maxUnacked, duration);
  }
}
