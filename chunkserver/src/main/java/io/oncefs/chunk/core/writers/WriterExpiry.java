package io.oncefs.chunk.core.writers;

import static io.oncefs.common.Checks.argument;

import io.oncefs.common.WriterId;
import io.oncefs.protocol.WriterRow.Life;

/**
 * Says when an anonymous writer is forgotten. That must be later than any copy of its records can
 * arrive, because a forgotten writer would be taken for a new one. Named writers are never
 * forgotten.
 *
 * @param closedNanos after it said goodbye
 * @param idleNanos after its last record, if it did not
 * @param everyNanos between two looks for those that are due, at least
 */
public record WriterExpiry(long closedNanos, long idleNanos, long everyNanos) {
  private static final long SECOND = 1_000_000_000L;

  /** An hour after the goodbye, seven days after the last record; a look every minute. */
  public static final WriterExpiry DEFAULT =
      new WriterExpiry(3_600 * SECOND, 7 * 24 * 3_600 * SECOND, 60 * SECOND);

  public WriterExpiry {
    argument(
        0 < everyNanos && 0 < closedNanos && closedNanos <= idleNanos,
        "invalid writer expiry times");
  }

  boolean isDue(WriterId writer, Life life, long idle) {
    return !writer.isNamed() && idle >= (life == Life.CLOSED ? closedNanos : idleNanos);
  }
}
