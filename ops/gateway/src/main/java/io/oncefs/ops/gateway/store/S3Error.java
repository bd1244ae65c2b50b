package io.oncefs.ops.gateway.store;

import io.oncefs.client.Corrupt;
import io.oncefs.client.FileFinished;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.IsADirectory;
import io.oncefs.client.LimitExceeded;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.QuotaExceeded;
import io.oncefs.client.ReadOnly;
import io.oncefs.client.Trimmed;
import java.io.IOException;

/** A failure that the client gets as an S3 error document. */
public final class S3Error extends IOException {
  /** The error codes, with their HTTP status. Those that S3 has are spelled as there. */
  public enum Code {
    NotModified(304),
    AuthorizationHeaderMalformed(400),
    BadDigest(400),
    EntityTooLarge(400),
    EntityTooSmall(400),
    IncompleteBody(400),
    InvalidArgument(400),
    InvalidBucketName(400),
    InvalidDigest(400),
    InvalidPart(400),
    InvalidPartOrder(400),
    InvalidRequest(400),
    InvalidTag(400),
    InvalidURI(400),
    InvalidWriteOffset(400),
    MalformedXML(400),
    MaxMessageLengthExceeded(400),
    MetadataTooLarge(400),
    RequestTimeout(400),
    XAmzContentSHA256Mismatch(400),
    AccessDenied(403),
    AccessForbidden(403),
    InvalidAccessKeyId(403),
    InvalidObjectState(403),
    QuotaExceeded(403),
    RequestTimeTooSkewed(403),
    SignatureDoesNotMatch(403),
    NoSuchBucket(404),
    NoSuchCORSConfiguration(404),
    NoSuchKey(404),
    NoSuchLifecycleConfiguration(404),
    NoSuchUpload(404),
    ServerSideEncryptionConfigurationNotFoundError(404),
    BucketAlreadyExists(409),
    BucketAlreadyOwnedByYou(409),
    BucketNotEmpty(409),
    OperationAborted(409),
    SegmentGone(410),
    MissingContentLength(411),
    PreconditionFailed(412),
    InvalidPartNumber(416),
    InvalidRange(416),
    InternalError(500),
    NotImplemented(501),
    ServiceUnavailable(503),
    SlowDown(503);

    private final int status;

    Code(int status) {
      this.status = status;
    }

    public int status() {
      return status;
    }
  }

  private final Code code;

  public S3Error(Code code, String message) {
    super(message);
    this.code = code;
  }

  public Code code() {
    return code;
  }

  /** Translates a failure of the cluster. Where a retry can help, the status makes SDKs retry. */
  public static S3Error of(OnceFsException failure) {
    String message = String.valueOf(failure.getMessage());
    if (failure instanceof PermissionDenied
        || failure instanceof ReadOnly
        || failure.isRefusedByMirror()) {
      return new S3Error(Code.AccessDenied, message);
    } else if (failure instanceof QuotaExceeded) {
      return new S3Error(Code.QuotaExceeded, message);
    } else if (failure instanceof InvalidArgument) {
      return new S3Error(Code.InvalidArgument, message);
    } else if (failure instanceof NotADirectory || failure instanceof IsADirectory) {
      return new S3Error(Code.InvalidRequest, "The keys a and a/b cannot both exist: " + message);
    } else if (failure instanceof FileFinished || failure instanceof LimitExceeded) {
      return new S3Error(Code.InvalidRequest, message);
    } else if (failure instanceof Trimmed) {
      return new S3Error(Code.InvalidObjectState, message);
    }
    return new S3Error(
        failure instanceof Corrupt ? Code.InternalError : Code.ServiceUnavailable, message);
  }

  /** Returns the error for a read of an object that has reached trimmed bytes. */
  public static S3Error trimmed(ObjectPath object, ObjectInfo info, Trimmed failure) {
    String reason = "The file was trimmed to offset " + failure.firstOffset() + ".";
    return info.isSegment()
        ? Segments.gone(reason)
        : new S3Error(
            Code.InvalidObjectState,
            reason
                + " Read the remaining bytes from the objects below "
                + Segments.prefixOf(object));
  }

  /** Returns the error for an operation that has lost the race against other changes too often. */
  static S3Error contended(String key) {
    return new S3Error(Code.SlowDown, "Other requests keep changing " + key + ". Try again.");
  }
}
