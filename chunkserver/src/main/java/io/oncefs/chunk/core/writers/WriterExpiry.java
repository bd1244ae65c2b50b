package io.oncefs.chunk.core.writers;

import static io.oncefs.common.Checks.argument;

import io.oncefs.common.WriterId;
import io.oncefs.protocol.WriterRow.Life;

/**
 * Says when an anonymous writer is forgotten. That must be later than any copy of its records can
 * arrive, because a forgotten writer would be taken for a new one. Named writers are never
 * forgotten.
 *
 * @param closedNanos the delay after it has closed
 * @param idleNanos the delay after its last record, if it has not closed
 * @param intervalNanos the minimum time between two searches for expired writers
 */
public record WriterExpiry(long closedNanos, long idleNanos, long intervalNanos) {
  private static final long SECOND = 1_000_000_000L;

  /** One hour after closing, or seven days after the last record, checked every minute. */
  public static final WriterExpiry DEFAULT =
      new WriterExpiry(3_600 * SECOND, 7 * 24 * 3_600 * SECOND, 60 * SECOND);

  public WriterExpiry {
    argument(
        0 < intervalNanos && 0 < closedNanos && closedNanos <= idleNanos,
        "invalid writer expiry times");
  }

  boolean isExpired(WriterId writer, Life life, long idle) {
    return !writer.isNamed() && idle >= (life == Life.CLOSED ? closedNanos : idleNanos);
  }
}
