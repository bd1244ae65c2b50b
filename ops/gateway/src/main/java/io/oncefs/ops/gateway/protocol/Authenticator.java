package io.oncefs.ops.gateway.protocol;

import io.oncefs.ops.gateway.store.S3Error;
import io.oncefs.ops.gateway.store.S3Error.Code;
import io.oncefs.ops.s3.AccessKey;
import io.oncefs.runtime.Clock;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.time.Instant;

/** Decides whether a request may use the gateway, and with which access key. */
final class Authenticator {

  private final Callers callers;
  private final Clock clock;

  Authenticator(Callers callers, Clock clock) {
    this.callers = callers;
    this.clock = clock;
  }

  /**
   * Keeps web pages from an open gateway, whether they address loopback or point their own name at
   * it.
   */
  static void refuseWebPages(HttpServletRequest http) throws S3Error {
    if (http.getHeader("origin") != null) {
      throw new S3Error(
          Code.AccessDenied, "Without access keys, the gateway refuses requests from web pages.");
    } else if (!Callers.isLocalName(http.getServerName())) {
      throw new S3Error(
          Code.AccessDenied,
          "Without access keys, address the gateway as localhost or by its IP address, with the"
              + " bucket in the path.");
    }
  }

  /** Verifies the signature, and returns the access key that made it. */
  AccessKey authenticate(Signature signature) throws IOException {
    AccessKey key =
        callers
            .find(signature.keyId())
            .orElseThrow(
                () -> new S3Error(Code.InvalidAccessKeyId, "The access key does not exist."));
    signature.verify(key.secret(), Instant.ofEpochMilli(clock.wallMillis()));
    return key;
  }
}
