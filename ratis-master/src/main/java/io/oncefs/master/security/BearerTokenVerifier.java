package io.oncefs.master.security;

import io.oncefs.common.Slice;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.access.TokenTables;
import io.oncefs.master.model.row.TokenRow;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.CallContext.Role;
import io.oncefs.protocol.security.BearerToken;
import io.oncefs.runtime.Clock;
import io.oncefs.wire.security.AuthenticationFailed;
import io.oncefs.wire.security.Authenticator;
import java.security.MessageDigest;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Verifies the tokens that the masters issued against this master's tables, and JWTs. */
final class BearerTokenVerifier implements Authenticator.TokenVerifier {
  private final TableViews views;
  private final Clock clock;
  private final @Nullable JwtVerifier jwts;

  BearerTokenVerifier(TableViews views, Clock clock, @Nullable JwtVerifier jwts) {
    this.views = views;
    this.clock = clock;
    this.jwts = jwts;
  }

  @Override
  public CallContext verify(String text) throws AuthenticationFailed {
    if (!text.startsWith(BearerToken.PREFIX)) {
      if (jwts == null) {
        throw new AuthenticationFailed(
            "the bearer token is not a OnceFS token, and oncefs.master.jwt.jwks is not set");
      }
      return jwts.verify(text);
    }
    Slice hash = BearerToken.hashOf(text);
    TokenRow row = views.read(rows -> rows.rows(TokenTables.TOKENS).get(BearerToken.idOf(hash)));
    if (row == null || !MessageDigest.isEqual(hash.toBytes(), row.hash().toBytes())) {
      throw new AuthenticationFailed("the bearer token is unknown, expired or revoked");
    }
    BearerToken token = row.token();
    if (token.expiresMillis() <= clock.wallMillis()) {
      throw new AuthenticationFailed(
          "the bearer token expired on " + Instant.ofEpochMilli(token.expiresMillis()));
    }
    Role role = token.admin() ? Role.ADMIN : Role.CLIENT;
    return CallContext.of(token.user(), role, token.groups(), CallContext.Method.TOKEN);
  }
}
