package io.oncefs.chunk.core.context;

import static io.oncefs.common.Checks.argument;

/**
 * Says when a lone writer is granted the next LSN for a direct write.
 *
 * @param afterAppends it has made in a row, beyond the first, with nobody else
 * @param withinNanos of the answer to the one before each of them has to come
 */
public record DirectWriteSettings(int afterAppends, long withinNanos) {
  /** Sixteen, each within a millisecond. */
  public static final DirectWriteSettings DEFAULT = new DirectWriteSettings(16, 1_000_000);

  public DirectWriteSettings {
    argument(afterAppends >= 1 && withinNanos > 0, "invalid direct-write settings");
  }
}
