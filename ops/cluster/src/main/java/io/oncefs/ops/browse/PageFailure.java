package io.oncefs.ops.browse;

import io.oncefs.ops.http.HttpResponse;

/** Ends a page with an error response. */
final class PageFailure extends Exception {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String code;

  PageFailure(int status, String code, String message) {
    super(message);
    this.status = status;
    this.code = code;
  }

  /** Converts a failure of the masters or the client, which use the same names. */
  static PageFailure of(Enum<?> kind, String message) {
    int status =
        switch (kind.name()) {
          case "PERMISSION_DENIED" -> 403;
          case "NOT_FOUND" -> 404;
          case "TRUNCATED", "TRIMMED", "ROLLED_BACK" -> 409;
          case "CORRUPT" -> 500;
          case "UNAVAILABLE", "DEADLINE_EXCEEDED", "CLOSED" -> 503;
          default -> 400;
        };
    return new PageFailure(status, kind.name(), message);
  }

  HttpResponse response() {
    return HttpResponse.failure(status, code, String.valueOf(getMessage()));
  }
}
