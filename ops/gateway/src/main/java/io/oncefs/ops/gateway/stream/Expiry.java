package io.oncefs.ops.gateway.stream;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/**
 * When a stream expires. At most one of the two is set.
 *
 * @param ttlSeconds for how long the stream may be unused
 */
public record Expiry(@Nullable Long ttlSeconds, @Nullable Instant at) {
  static final Expiry NEVER = new Expiry(null, null);

  /** Parses the values of Stream-TTL and Stream-Expires-At. */
  public static Expiry parse(@Nullable String ttl, @Nullable String at) throws StreamError {
    if (ttl != null && at != null) {
      throw StreamError.badRequest("send either Stream-TTL or Stream-Expires-At");
    } else if (ttl != null && !ttl.matches("0|[1-9][0-9]{0,11}")) {
      throw StreamError.badRequest(
          "Stream-TTL must be a number of seconds with 1 to 12 digits, and no leading zero");
    }
    return new Expiry(ttl == null ? null : Long.valueOf(ttl), at == null ? null : parseTime(at));
  }

  private static Instant parseTime(String text) throws StreamError {
    try {
      return Instant.ofEpochMilli(OffsetDateTime.parse(text).toInstant().toEpochMilli());
    } catch (DateTimeException | ArithmeticException malformed) {
      throw StreamError.badRequest("Stream-Expires-At must be a time such as 2030-01-31T12:00:00Z");
    }
  }

  /**
   * Returns how old the recorded use may get before another is recorded. Recording every use would
   * cost an entry in the masters' log for each read.
   */
  long renewalMillis() {
    return ttlSeconds == null ? Long.MAX_VALUE : ttlSeconds * 100;
  }

  /** Returns the time of expiry, which allows for the uses that were not recorded. */
  long deadlineMillis(long usedMillis) {
    if (ttlSeconds != null) {
      return usedMillis + ttlSeconds * 1_000 + renewalMillis();
    }
    return at == null ? Long.MAX_VALUE : at.toEpochMilli();
  }
}
