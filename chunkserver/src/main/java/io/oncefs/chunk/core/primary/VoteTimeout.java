package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.CoreSettings;

/**
 * Computes how long a vote may take: a bounded multiple of recent vote latency, and at least the
 * time that a slow disk needs for the bytes in flight. It rises quickly and falls slowly.
 */
final class VoteTimeout {
  private static final int PATIENCE = 16;

  /** 10 MB/s. */
  private static final long NANOS_PER_BYTE = 100;

  private final long minNanos;
  private final long maxNanos;
  private long recentNanos;

  VoteTimeout(CoreSettings settings) {
    this.minNanos = settings.silenceMinNanos();
    this.maxNanos = settings.silenceMaxNanos();
  }

  void voteTook(long nanos) {
    recentNanos += (nanos - recentNanos) / (nanos > recentNanos ? 4 : 32);
  }

  /**
   * The bound now.
   *
   * @param bytes that are under way
   */
  long boundNanos(long bytes) {
    long slow = minNanos + bytes * NANOS_PER_BYTE;
    return Math.min(maxNanos, Math.max(slow, recentNanos * PATIENCE));
  }
}
