package io.oncefs.client.session.common;

import io.oncefs.client.core.WriterSettings;
import io.oncefs.common.Checks;
import io.oncefs.common.Limits;
import java.util.concurrent.TimeUnit;

/**
 * How patient a client is, and how much it reads ahead.
 *
 * @param requestNanos overall deadline of anything but appends, retries included; a search for an
 *     old append has it anew for each question; at most {@link Limits#REQUEST_TIMEOUT_MILLIS_MAX}
 * @param masterAttemptNanos how long one master may take before the next one is asked
 * @param readAttemptNanos how long one replica may take before another one is asked
 * @param aheadBytes that all readers together may have asked for before they were wanted
 * @param writer what appenders begin with
 */
public record SessionSettings(
    long requestNanos,
    long masterAttemptNanos,
    long readAttemptNanos,
    long aheadBytes,
    WriterSettings writer) {
  /** Thirty seconds, two seconds, two seconds, 64 MiB. */
  public static final SessionSettings DEFAULT =
      new SessionSettings(
          30_000_000_000L, 2_000_000_000L, 2_000_000_000L, 64L << 20, WriterSettings.DEFAULT);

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
