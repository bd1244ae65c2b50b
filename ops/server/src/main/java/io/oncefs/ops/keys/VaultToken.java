package io.oncefs.ops.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.protocol.tier.KeyStatus;
import io.oncefs.runtime.Clock;
import java.io.IOException;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews a chunkserver's Vault token, and warns if it is going to expire nevertheless.
 *
 * <p>All times come from Vault's answers, so the clocks need not agree, and others may renew the
 * same token. One thread calls {@link #maintain}, and any thread may call {@link #warning}.
 */
final class VaultToken {
  private static final Logger LOG = LoggerFactory.getLogger(VaultToken.class);
  private static final long CHECK_SECONDS_MAX = 60;
  private static final long RETRY_SECONDS = 2;
  private static final long NOTICE_SECONDS_MAX = TimeUnit.DAYS.toSeconds(7);

  private final VaultClient client;
  private final Clock clock;

  /** The token that the following fields describe. It is empty if a Vault proxy adds its own. */
  private String token = "";

  private long dueNanos;
  private boolean failing;
  private volatile String warning = "";

  VaultToken(VaultClient client, Clock clock) {
    this.client = client;
    this.clock = clock;
  }

  /** Returns an empty string unless the token will expire soon. */
  String warning() {
    return warning;
  }

  /** Checks and renews the token if that is due. It blocks while it calls Vault. */
  void maintain() {
    try {
      String current = client.token();
      if (!current.equals(token)) {
        token = current;
        warning = "";
        dueNanos = clock.nanos();
      }
      if (!token.isEmpty() && clock.nanos() - dueNanos >= 0) {
        checkAgainIn(check(client.lookUp(token)));
        failing = false;
      }
    } catch (IOException failed) {
      // A token without Vault's default policy may not look itself up, and can still use its keys.
      // If it cannot, the probes of the keys report that.
      if (!failing) {
        LOG.warn("the Vault token cannot be checked or renewed: {}", failed.getMessage());
      }
      failing = true;
      checkAgainIn(
          VaultFailure.kindOf(failed) == KeyStatus.Cause.OUTAGE
              ? RETRY_SECONDS
              : CHECK_SECONDS_MAX);
    }
  }

  private void checkAgainIn(long seconds) {
    dueNanos = clock.nanos() + TimeUnit.SECONDS.toNanos(Math.min(seconds, CHECK_SECONDS_MAX));
  }

  /** Renews the token after a third of its TTL. Returns the seconds until the next check. */
  private long check(JsonNode properties) throws IOException {
    if (!properties.path("expire_time").isTextual()) {
      return CHECK_SECONDS_MAX;
    }
    long period = properties.path("period").asLong();
    long ttl = period > 0 ? period : properties.path("creation_ttl").asLong();
    long left = properties.path("ttl").asLong();
    String reason = "it is near its maximum TTL";
    if (!properties.path("renewable").asBoolean()) {
      reason = "it is not renewable";
    } else if (left <= ttl - ttl / 3) {
      try {
        left = client.renew(token);
      } catch (IOException failed) {
        reason = "its renewal fails: " + failed.getMessage();
      }
    }
    warning = warningFor(properties, ttl, left, reason);
    return left / 10;
  }

  /**
   * A token that was created by hand needs early notice. One from a login is probably kept by Vault
   * Agent, which replaces it while at least a tenth of its TTL is left.
   */
  private String warningFor(JsonNode properties, long ttl, long left, String reason)
      throws IOException {
    boolean byHand = properties.path("path").asText().startsWith("auth/token/create");
    if (left <= Math.min(NOTICE_SECONDS_MAX, ttl / (byHand ? 3 : 12))) {
      return expiresIn(left, reason);
    }
    long maximum = properties.path("explicit_max_ttl").asLong();
    if (!byHand || maximum == 0) {
      return "";
    }
    long leftAtMost = maximum - ageSeconds(properties);
    return leftAtMost <= Math.min(NOTICE_SECONDS_MAX, maximum / 3)
        ? expiresIn(leftAtMost, reason)
        : "";
  }

  private static long ageSeconds(JsonNode properties) throws IOException {
    try {
      return OffsetDateTime.parse(properties.path("expire_time").asText()).toEpochSecond()
          - properties.path("ttl").asLong()
          - properties.path("creation_time").asLong();
    } catch (DateTimeParseException malformed) {
      throw new IOException("Vault has answered with an invalid expire_time", malformed);
    }
  }

  private String expiresIn(long seconds, String reason) {
    String time =
        seconds >= 7_200
            ? seconds / 3_600 + " hours"
            : seconds >= 120 ? seconds / 60 + " minutes" : "less than 2 minutes";
    return "the Vault token in "
        + client.tokenFile()
        + " expires in "
        + time
        + ", because "
        + reason;
  }
}
