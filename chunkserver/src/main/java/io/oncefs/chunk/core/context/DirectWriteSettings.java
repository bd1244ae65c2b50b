package io.oncefs.chunk.core.context;

import static io.oncefs.common.Checks.argument;

/**
 * Says when a lone writer is granted the next LSN for a direct write.
 *
 * @param afterAppends how many consecutive appends it must have made after its first
 * @param withinNanos how soon each of them must follow the reply to the previous one
 */
public record DirectWriteSettings(int afterAppends, long withinNanos) {
  /** Sixteen appends, each within a millisecond. */
  public static final DirectWriteSettings DEFAULT = new DirectWriteSettings(16, 1_000_000);

  public DirectWriteSettings {
    argument(afterAppends >= 1 && withinNanos > 0, "invalid direct-write settings");
  }
}
