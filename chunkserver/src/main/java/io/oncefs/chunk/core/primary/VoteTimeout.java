package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.CoreSettings;

/**
 * Computes how long a vote may take: a bounded multiple of recent vote latency, and at least the
 * time that a slow disk needs for the bytes in flight. It rises quickly and falls slowly.
 */
final class VoteTimeout {
  private static final int LATENCY_FACTOR = 16;

  /** 10 MB/s. */
  private static final long NANOS_PER_BYTE = 100;

  private final long minNanos;
  private final long maxNanos;
  private long recentNanos;

  VoteTimeout(CoreSettings settings) {
    this.minNanos = settings.votes().minNanos();
    this.maxNanos = settings.votes().maxNanos();
  }

  void recordLatency(long nanos) {
    recentNanos += (nanos - recentNanos) / (nanos > recentNanos ? 4 : 32);
  }

  /**
   * Returns the current timeout.
   *
   * @param bytes the bytes in flight
   */
  long nanos(long bytes) {
    long slowDiskNanos = minNanos + bytes * NANOS_PER_BYTE;
    return Math.min(maxNanos, Math.max(slowDiskNanos, recentNanos * LATENCY_FACTOR));
  }
}
