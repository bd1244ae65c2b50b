package io.oncefs.ops.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The permission to read one stream until a time, which is signed with an access key.
 *
 * <pre>
 * query     = "key=" id "&amp;expires=" seconds "&amp;signature=" signature
 * signature = hex(HMAC-SHA256(secret, "read" LF seconds LF path))
 * </pre>
 *
 * @param path the decoded path of the URL
 */
public record SignedUrl(String path, long expiresSeconds) {
  public static final String KEY = "key";
  public static final String EXPIRES = "expires";
  public static final String SIGNATURE = "signature";
  public static final Duration LIFETIME_MAX = Duration.ofDays(7);

  /** How far the signer's clock may be ahead of the gateway's. */
  private static final Duration SKEW = Duration.ofMinutes(15);

  private static final String ALGORITHM = "HmacSHA256";

  /** Returns the parameters to add to the URL. */
  public String query(String keyId, String secret) {
    return KEY
        + "="
        + URLEncoder.encode(keyId, UTF_8)
        + "&"
        + EXPIRES
        + "="
        + expiresSeconds
        + "&"
        + SIGNATURE
        + "="
        + signature(secret);
  }

  /** Says why a request with this signature is refused, or returns null. */
  public @Nullable String problemWith(String signature, String secret, long nowMillis) {
    long leftSeconds = expiresSeconds - nowMillis / 1_000;
    if (!MessageDigest.isEqual(signature.getBytes(UTF_8), signature(secret).getBytes(UTF_8))) {
      return "the signature does not match the path, the expiry or the key";
    } else if (leftSeconds <= 0) {
      return "the signed URL expired at " + Instant.ofEpochSecond(expiresSeconds);
    }
    return leftSeconds > LIFETIME_MAX.plus(SKEW).toSeconds()
        ? "a signed URL can last at most 7 days"
        : null;
  }

  private String signature(String secret) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(secret.getBytes(UTF_8), ALGORITHM));
      return HexFormat.of()
          .formatHex(mac.doFinal(("read\n" + expiresSeconds + "\n" + path).getBytes(UTF_8)));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException(missing);
    }
  }
}
