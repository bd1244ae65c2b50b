package io.oncefs.client.session.common;

import io.oncefs.client.core.WriterSettings;
import io.oncefs.common.Checks;
import io.oncefs.common.Limits;
import java.util.concurrent.TimeUnit;

/**
 * The timeouts and the read-ahead budget of a client.
 *
 * @param requestNanos the deadline of every operation but an append, including retries; at most
 *     {@link Limits#REQUEST_TIMEOUT_MILLIS_MAX}. A search for an old append applies it to each
 *     request.
 * @param masterAttemptNanos how long one master may take before the next one is asked
 * @param readAttemptNanos how long one replica may take before another one is asked
 * @param readAheadBytes how many bytes all readers together may read ahead
 * @param writer the default settings of appenders
 * @param inlinePartBytes a larger part of a transaction is pushed to its primary
 */
public record SessionSettings(
    long requestNanos,
    long masterAttemptNanos,
    long readAttemptNanos,
    long readAheadBytes,
    WriterSettings writer,
    int inlinePartBytes) {
  /** A request timeout of 30 seconds, attempts of 2 seconds, and 64 MiB of read-ahead. */
  public static final SessionSettings DEFAULT =
      new SessionSettings(
          30_000_000_000L,
          2_000_000_000L,
          2_000_000_000L,
          64L << 20,
          WriterSettings.DEFAULT,
          Limits.ROUND_BYTES_PER_FILE_MAX);

  public SessionSettings {
    Checks.argument(
        requestNanos >= 1 && masterAttemptNanos >= 1 && readAttemptNanos >= 1,
        "timeouts must be positive");
    Checks.argument(
        requestNanos <= TimeUnit.MILLISECONDS.toNanos(Limits.REQUEST_TIMEOUT_MILLIS_MAX),
        "the request timeout must be at most 10 minutes, got %s s",
        TimeUnit.NANOSECONDS.toSeconds(requestNanos));
  }
}
