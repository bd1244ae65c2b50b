package io.oncefs.chunk.maintenance;

import io.oncefs.common.Checks;

/**
 * Limits the re-replication work of one server.
 *
 * @param concurrency how many copies it makes at a time
 * @param bytesPerSecond the write rate of all copies together
 */
public record CopySettings(int concurrency, long bytesPerSecond) {
  /** Two copies at a time, at 64 MiB per second. */
  public static final CopySettings DEFAULT = new CopySettings(2, 64L << 20);

  public CopySettings {
    Checks.argument(
        concurrency >= 1 && bytesPerSecond >= 1,
        "copies: %s at once, %s bytes a second",
        concurrency,
        bytesPerSecond);
  }
}
