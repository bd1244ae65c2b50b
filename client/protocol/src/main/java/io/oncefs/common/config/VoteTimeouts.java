package io.oncefs.common.config;

import com.typesafe.config.Config;
import io.oncefs.common.Checks;
import java.util.concurrent.TimeUnit;

/**
 * Says how long masters and primaries wait for a slow replica before they go on without it. All of
 * these timeouts follow from {@code oncefs.vote-timeout}.
 *
 * @param minNanos the least time that a replica may take to vote
 */
public record VoteTimeouts(long minNanos) {
  public static final String KEY = "oncefs.vote-timeout";

  /** From 50 ms to a minute. */
  public static final Rule RULE =
      (value, standard, warn) ->
          Rule.timeout(1).check(Rule.duration(50).check(value, standard, warn), standard, warn);

  public static final VoteTimeouts DEFAULT = new VoteTimeouts(TimeUnit.MILLISECONDS.toNanos(200));

  private static final long MAX_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

  public VoteTimeouts {
    Checks.argument(minNanos > 0, "%s must be greater than 0", KEY);
  }

  /** Reads the setting from the root of a configuration. */
  public static VoteTimeouts of(Config root) {
    return new VoteTimeouts(root.getDuration(KEY).toNanos());
  }

  /** Returns the most time that a replica may take to vote, and that a primary may take. */
  public long maxNanos() {
    return Math.max(MAX_NANOS_MIN, 2 * minNanos);
  }

  /** Returns how long a seal waits for the remaining replicas once a majority has replied. */
  public long sealGraceNanos() {
    return minNanos / 4;
  }
}
