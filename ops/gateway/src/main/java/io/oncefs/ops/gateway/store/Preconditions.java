package io.oncefs.ops.gateway.store;

import io.oncefs.ops.gateway.store.S3Error.Code;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The conditional headers of a request, with the precedence of RFC 9110. */
public record Preconditions(
    @Nullable String ifMatch,
    @Nullable String ifNoneMatch,
    @Nullable Instant ifModifiedSince,
    @Nullable Instant ifUnmodifiedSince) {
  public static final Preconditions NONE = new Preconditions(null, null, null, null);

  /** Whether {@code If-None-Match} or {@code If-Modified-Since} says that the client has it. */
  public boolean isNotModified(ObjectInfo object) {
    return ifNoneMatch != null
        ? matches(ifNoneMatch, object)
        : ifModifiedSince != null && !object.modified().isAfter(ifModifiedSince);
  }

  /** Checks {@code If-Match} and {@code If-Unmodified-Since}. */
  public void requireMatch(ObjectInfo object) throws S3Error {
    if (ifMatch != null
        ? !matches(ifMatch, object)
        : ifUnmodifiedSince != null && object.modified().isAfter(ifUnmodifiedSince)) {
      throw failed();
    }
  }

  /** Checks all conditions, as for a write or the source of a copy. */
  public void require(ObjectInfo object) throws S3Error {
    requireMatch(object);
    if (isNotModified(object)) {
      throw failed();
    }
  }

  public static S3Error failed() {
    return new S3Error(Code.PreconditionFailed, "A precondition of the request does not hold.");
  }

  static boolean matches(String tags, ObjectInfo object) {
    return etagsIn(tags).stream()
        .anyMatch(tag -> tag.equals("*") || tag.equals(object.digests().etag()));
  }

  /** Returns the ETags in a header, without their quotes. */
  static List<String> etagsIn(String header) {
    return Stream.of(header.split(",", -1))
        .map(tag -> tag.strip().replaceAll("^(W/)?\"|\"$", ""))
        .toList();
  }
}
