package io.oncefs.protocol.security;

import io.oncefs.common.Slice;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/**
 * What the masters know about a bearer token that they issued. They store only its SHA-256 hash.
 *
 * @param id the first bytes of that hash, in hexadecimal
 * @param lifetimeMillis how long it lasts after it is issued or renewed
 * @param renewableUntilMillis the wall-clock time beyond which no renewal extends it
 * @param issuer the name in the certificate that issued it; empty if it was issued below feature
 *     level 4
 */
public record BearerToken(
    String id,
    String user,
    List<String> groups,
    boolean admin,
    long lifetimeMillis,
    long expiresMillis,
    long renewableUntilMillis,
    String issuer) {
  /** Distinguishes these tokens from JWTs, and lets secret scanners find them. */
  public static final String PREFIX = "oncefs_";

  public static final int HASH_BYTES = 32;
  public static final int ID_CHARS = 16;

  public BearerToken {
    groups = List.copyOf(groups);
  }

  public static Slice hashOf(String token) {
    try {
      return Slice.of(
          MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException(missing);
    }
  }

  public static String idOf(Slice hash) {
    return HexFormat.of().formatHex(hash.toBytes(), 0, ID_CHARS / 2);
  }

  /** Returns the token as it is after a renewal at this time. */
  public BearerToken renewed(long nowMillis) {
    long expires = Math.min(renewableUntilMillis, nowMillis + lifetimeMillis);
    return new BearerToken(
        id, user, groups, admin, lifetimeMillis, expires, renewableUntilMillis, issuer);
  }
}
