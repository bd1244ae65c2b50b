package io.oncefs.ops.gateway.stream;

import io.oncefs.client.Corrupt;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.IsADirectory;
import io.oncefs.client.LimitExceeded;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.QuotaExceeded;
import io.oncefs.client.ReadOnly;
import io.oncefs.client.UpgradeRequired;
import io.oncefs.client.WriterExpired;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** A refused request, with its HTTP status and the headers that explain it. */
public final class StreamError extends IOException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private boolean routine;
  private boolean refusedByMirror;
  private final LinkedHashMap<String, String> headers = new LinkedHashMap<>();

  public StreamError(int status, String message) {
    super(message);
    this.status = status;
  }

  public static StreamError badRequest(String message) {
    return new StreamError(400, message);
  }

  public static StreamError unauthorized(String message) {
    return new StreamError(401, message).with("WWW-Authenticate", "Bearer");
  }

  static StreamError conflict(String message) {
    return new StreamError(409, message);
  }

  /** Returns an error after which the client should repeat its request. */
  public static StreamError unavailable(String message) {
    return new StreamError(503, message).with("Retry-After", 1);
  }

  /** Refuses a user who asks for too much. Metrics count that, and it is not logged. */
  public static StreamError overShare(int status, String message) {
    StreamError error = new StreamError(status, message).with("Retry-After", 1);
    error.routine = true;
    return error;
  }

  /** Returns whether an operator should read about this in the log. */
  public boolean isNoteworthy() {
    return status >= 500 && !routine;
  }

  /** Returns whether the same request may succeed later. */
  public boolean isTransient() {
    return status == 429 || status == 503;
  }

  /** Translates a failure of the cluster. */
  public static StreamError of(OnceFsException failure) {
    String message = String.valueOf(failure.getMessage());
    if (failure.isRefusedByMirror()) {
      StreamError error = new StreamError(403, message);
      error.refusedByMirror = true;
      return error;
    } else if (failure instanceof NotFound
        || failure instanceof IsADirectory
        || failure instanceof NotADirectory) {
      return new StreamError(404, message);
    } else if (failure instanceof InvalidArgument) {
      return badRequest(message);
    } else if (failure instanceof PermissionDenied
        || failure instanceof ReadOnly
        || failure instanceof WriterExpired) {
      return new StreamError(403, message);
    } else if (failure instanceof LimitExceeded || failure instanceof QuotaExceeded) {
      return new StreamError(413, message);
    } else if (failure instanceof Corrupt) {
      return new StreamError(500, message);
    } else if (failure instanceof UpgradeRequired) {
      return new StreamError(501, message);
    }
    // This includes a file that was cut or trimmed during a read. The retry gets the exact answer.
    return unavailable(message);
  }

  /**
   * Returns what a producer gets instead of this status 403. A producer takes any 403 for a fenced
   * epoch, and may then renumber its requests. Status 405 is the protocol's answer for a stream
   * that accepts no appends.
   */
  public StreamError forProducer() {
    String message = String.valueOf(getMessage());
    return refusedByMirror
        ? new StreamError(405, message).with("Allow", "GET, HEAD, OPTIONS")
        : unauthorized(message);
  }

  /** Adds a header, and returns this error. */
  public StreamError with(String header, Object value) {
    headers.put(header, value.toString());
    return this;
  }

  public int status() {
    return status;
  }

  public Map<String, String> headers() {
    return headers;
  }
}
