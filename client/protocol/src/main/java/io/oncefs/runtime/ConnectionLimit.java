package io.oncefs.runtime;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the open connections of one kind, and logs refusals at most once a minute. Thread-safe.
 */
public final class ConnectionLimit {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);
  private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final String kind;
  private final int max;
  private final Clock clock;
  private final Runnable onRefusal;

  private int open;
  private long refused;
  private long nextLogNanos;

  /**
   * Begins with no connection open.
   *
   * @param kind what is counted, in the plural, such as "client connections"
   * @param onRefusal runs for each refused connection
   */
  public ConnectionLimit(String kind, int max, Clock clock, Runnable onRefusal) {
    this.kind = kind;
    this.max = max;
    this.clock = clock;
    this.onRefusal = onRefusal;
    this.nextLogNanos = clock.nanos();
  }

  /** A limit that refuses nothing. */
  public static ConnectionLimit none(Clock clock) {
    return new ConnectionLimit("connections", Integer.MAX_VALUE, clock, () -> {});
  }

  /** Counts one more connection, which must be released later, or returns false to refuse it. */
  public synchronized boolean tryAcquire() {
    if (open < max) {
      open++;
      return true;
    }
    refused++;
    onRefusal.run();
    long now = clock.nanos();
    if (now - nextLogNanos >= 0) {
      nextLogNanos = now + LOG_INTERVAL_NANOS;
      LOG.warn(
          "refusing {} beyond {} ({} refused since the start); to allow more, raise this server's"
              + " limit of open files (ulimit -n) and restart it",
          kind,
          max,
          refused);
    }
    return false;
  }

  /** Reports that a counted connection has closed. */
  public synchronized void release() {
    open--;
  }

  public synchronized int open() {
    return open;
  }

  public int max() {
    return max;
  }
}
