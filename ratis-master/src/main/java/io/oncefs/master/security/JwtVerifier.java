package io.oncefs.master.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.security.User;
import io.oncefs.runtime.Clock;
import io.oncefs.wire.security.AuthenticationFailed;
import io.oncefs.wire.security.Credentials;
import io.oncefs.wire.security.PemFiles;
import java.io.IOException;
import java.text.ParseException;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies JWTs against a file of public keys and a fixed issuer, audience and algorithm. */
final class JwtVerifier {
  private static final Logger LOG = LoggerFactory.getLogger(JwtVerifier.class);

  private static final long SKEW_MILLIS = 30_000;

  private final SecuritySettings.Jwt settings;
  private final Clock clock;
  private volatile DefaultJWTProcessor<SecurityContext> processor;
  private String keys;

  JwtVerifier(SecuritySettings.Jwt settings, Clock clock) throws IOException {
    this.settings = settings;
    this.clock = clock;
    this.keys = PemFiles.read(settings.jwks());
    this.processor = processorFor(settings, keys);
  }

  /** Reads the keys again, and keeps the old ones if that fails. Only one thread may call this. */
  void reload() {
    String before = keys;
    try {
      keys = "";
      keys = PemFiles.read(settings.jwks());
      if (!keys.equals(before)) {
        processor = processorFor(settings, keys);
      }
    } catch (IOException unusable) {
      if (!keys.equals(before)) {
        LOG.warn("keeping the previous JWT keys: {}", Credentials.explain(unusable));
      }
    }
  }

  private static DefaultJWTProcessor<SecurityContext> processorFor(
      SecuritySettings.Jwt settings, String keys) throws IOException {
    DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
    try {
      processor.setJWSKeySelector(
          new JWSVerificationKeySelector<>(
              JWSAlgorithm.parse(settings.algorithm()), new ImmutableJWKSet<>(JWKSet.parse(keys))));
    } catch (ParseException | RuntimeException malformed) {
      throw new IOException(settings.jwks() + " is not a JSON Web Key Set", malformed);
    }
    processor.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
    // The claims are checked in verify, by this server's clock.
    processor.setJWTClaimsSetVerifier((claims, context) -> {});
    return processor;
  }

  @SuppressWarnings("JavaUtilDate")
  CallContext verify(String token) throws AuthenticationFailed {
    JWTClaimsSet claims;
    try {
      claims = processor.process(SignedJWT.parse(token), null);
    } catch (ParseException | RuntimeException malformed) {
      throw new AuthenticationFailed("the bearer token is neither a signed JWT nor a OnceFS token");
    } catch (BadJOSEException | JOSEException forged) {
      throw new AuthenticationFailed(
          "the JWT is not signed with " + settings.algorithm() + " by a trusted key");
    }
    Date expires = claims.getExpirationTime();
    Date begins = claims.getNotBeforeTime();
    long now = clock.wallMillis();
    require(settings.issuer().equals(claims.getIssuer()), "has another issuer");
    require(claims.getAudience().contains(settings.audience()), "is for another audience");
    if (expires == null) {
      throw new AuthenticationFailed("the JWT has no expiry");
    }
    require(now - SKEW_MILLIS < expires.getTime(), "expired on " + expires.toInstant());
    require(begins == null || begins.getTime() <= now + SKEW_MILLIS, "is not valid yet");
    String user = claims.getClaim(settings.userClaim()) instanceof String text ? text : "";
    require(User.isValidName(user), "has no valid user name in its claim " + settings.userClaim());
    return CallContext.of(user, CallContext.Role.CLIENT, groups(claims), CallContext.Method.TOKEN);
  }

  /** A group whose name no file can have is left out. */
  private List<String> groups(JWTClaimsSet claims) {
    Object claim = claims.getClaim(settings.groupsClaim());
    Stream<?> names = claim instanceof List<?> list ? list.stream() : Stream.ofNullable(claim);
    return names
        .filter(String.class::isInstance)
        .map(String.class::cast)
        .filter(User::isValidName)
        .limit(User.GROUPS_MAX)
        .toList();
  }

  private static void require(boolean holds, String otherwise) throws AuthenticationFailed {
    if (!holds) {
      throw new AuthenticationFailed("the JWT " + otherwise);
    }
  }
}
