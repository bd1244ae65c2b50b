package io.oncefs.client;

import java.time.Duration;
import java.util.List;

/**
 * Describes a bearer token to issue.
 *
 * @param user empty for the caller itself, with its own groups
 * @param admin whether the token has the admin role
 * @param lifetime how long it lasts after it is issued or renewed; at least one second
 * @param maxLifetime how long renewals can keep it valid: at most 30 days, or 10 years if an
 *     administrator issues it
 */
public record TokenRequest(
    String user, List<String> groups, boolean admin, Duration lifetime, Duration maxLifetime) {
  /** Copies the groups. */
  public TokenRequest {
    groups = List.copyOf(groups);
  }

  /** Describes a token for a user that lasts a day and can be renewed for a week. */
  public static TokenRequest forUser(String user, String... groups) {
    return new TokenRequest(user, List.of(groups), false, Duration.ofDays(1), Duration.ofDays(7));
  }
}
