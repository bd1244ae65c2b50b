package io.oncefs.client;

import io.oncefs.protocol.security.BearerToken;
import java.time.Instant;
import java.util.List;

/**
 * A bearer token that the masters issued, without its secret.
 *
 * @param id names the token for {@link OnceFs#renewToken} and {@link OnceFs#revokeToken}
 * @param admin whether it has the admin role
 * @param renewableUntil the time beyond which no renewal extends it
 * @param issuer the name in the certificate that issued it; empty if the cluster was below feature
 *     level 4 then
 */
public record TokenInfo(
    String id,
    String user,
    List<String> groups,
    boolean admin,
    Instant expires,
    Instant renewableUntil,
    String issuer) {
  /** Copies the groups. */
  public TokenInfo {
    groups = List.copyOf(groups);
  }

  /** Returns the id of a token that {@link OnceFs#issueToken} returned. */
  public static String idOf(String token) {
    return BearerToken.idOf(BearerToken.hashOf(token.strip()));
  }
}
