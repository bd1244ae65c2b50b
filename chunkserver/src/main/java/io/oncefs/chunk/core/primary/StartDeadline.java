package io.oncefs.chunk.core.primary;

import io.oncefs.protocol.WriterRow;
import io.oncefs.protocol.WriterTable;

/**
 * Computes the deadline for committing batch 0. A small writer table gets little time, so that a
 * stuck server is replaced soon. A large one takes seconds at any server, so its deadline is
 * extended while there is progress.
 */
final class StartDeadline {
  private static final long SECOND_NANOS = 1_000_000_000L;

  /** The extension after a replica reports that it is assembling the table. */
  private static final long LOADING_NANOS = 12 * SECOND_NANOS;

  /** The limit on all such extensions together. */
  private static final long LONGEST_NANOS = 60 * SECOND_NANOS;

  /** The lowest rate at which replicas are expected to store a table. */
  private static final long BYTES_PER_SECOND = 4L << 20;

  private static final long ROW_BYTES = 64;
  private static final long RESULT_BYTES = 40;

  /** With a larger table, appends are deferred until batch 0 is committed. */
  private static final long LARGE_BYTES = 1L << 20;

  private final long latestNanos;
  private long deadlineNanos;
  private boolean large;

  StartDeadline(long startNanos, long nowNanos) {
    this.deadlineNanos = nowNanos + startNanos;
    this.latestNanos = nowNanos + LONGEST_NANOS;
  }

  /** Extends the deadline, because a replica is assembling the table. */
  void onTableLoading(long nowNanos) {
    extendTo(Math.min(latestNanos, nowNanos + LOADING_NANOS));
  }

  /** Extends the deadline by the time needed to store the table. */
  void onTableReceived(WriterTable table, long nowNanos) {
    long bytes = 0;
    for (WriterRow each : table.rows()) {
      bytes += ROW_BYTES + each.writer().bytes() + RESULT_BYTES * each.results().size();
    }
    large = bytes > LARGE_BYTES;
    extendTo(nowNanos + bytes * SECOND_NANOS / BYTES_PER_SECOND);
  }

  private void extendTo(long nanos) {
    if (nanos - deadlineNanos > 0) {
      deadlineNanos = nanos;
    }
  }

  /** Whether appends must wait until the table is stored on all replicas. */
  boolean isLarge() {
    return large;
  }

  /** Returns the time until the deadline; zero or negative once it has passed. */
  long remainingNanos(long nowNanos) {
    return deadlineNanos - nowNanos;
  }
}
