package io.oncefs.chunk.maintenance;

import io.oncefs.common.Checks;

/**
 * The pace of the background scrub.
 *
 * @param bytesPerSecond the read rate
 * @param gapNanos the pause between two rounds
 */
public record ScrubSettings(long bytesPerSecond, long gapNanos) {
  /** 8 MiB per second, so that a terabyte takes a day and a half, and an hour between rounds. */
  public static final ScrubSettings DEFAULT = new ScrubSettings(8L << 20, 3_600_000_000_000L);

  public ScrubSettings {
    Checks.argument(
        bytesPerSecond >= 1 && gapNanos >= 1,
        "scrub at %s bytes a second, %s ns between rounds",
        bytesPerSecond,
        gapNanos);
  }
}
