package io.oncefs.chunk.maintenance;

import io.oncefs.runtime.Clock;

/**
 * Tracks whether a master has answered a heartbeat recently. If none has, a leader is about to seal
 * this server's open chunks. The server keeps admitting appends until that happens.
 */
public final class Lease {
  private static final long NONE = Long.MIN_VALUE;
  private static final long MILLISECOND = 1_000_000;

  private final Clock clock;
  private volatile long renewedNanos = NONE;
  private volatile long durationNanos;

  public Lease(Clock clock) {
    this.clock = clock;
  }

  /**
   * Renews the lease.
   *
   * @param heartbeatSentNanos when the answered heartbeat was sent, from which the lease is counted
   */
  void renew(long heartbeatSentNanos, long leaseMillis) {
    // The lease expires here well before it does on the master.
    durationNanos = leaseMillis * MILLISECOND / 10 * 7;
    if (renewedNanos == NONE || heartbeatSentNanos - renewedNanos > 0) {
      renewedNanos = heartbeatSentNanos;
    }
  }

  /** Whether the lease is valid. Any thread may call it. */
  public boolean holds() {
    long since = renewedNanos;
    return since != NONE && clock.nanos() - since < durationNanos;
  }

  /** Returns the time since the last answered heartbeat was sent, or -1 if there was none. */
  public long ageMillis() {
    long since = renewedNanos;
    return since == NONE ? -1 : (clock.nanos() - since) / MILLISECOND;
  }
}
