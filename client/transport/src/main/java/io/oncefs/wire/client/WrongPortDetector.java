package io.oncefs.wire.client;

import io.grpc.Status;
import io.oncefs.common.HostPort;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Recognizes when something other than a master's gRPC service answers at its address. Usually that
 * is the master's Raft or HTTP port.
 */
final class WrongPortDetector {
  private static final int RAFT = 1;
  private static final int HTTP = 2;

  /**
   * The start of an HTTP/1 answer in Netty's hex dumps. "HTTP/2" does not count: a plaintext gRPC
   * port says that when it refuses a TLS handshake.
   */
  private static final Pattern HTTP_IN_HEX = Pattern.compile("485454502f(?!32)");

  private WrongPortDetector() {}

  /** Whether the status shows that the peer is not a master's gRPC service. */
  static boolean isWrongPort(Status status) {
    return speaksOtherGrpc(status) || speaksHttp(status);
  }

  private static boolean speaksOtherGrpc(Status status) {
    return status.getCode() == Status.Code.UNIMPLEMENTED;
  }

  private static boolean speaksHttp(Status status) {
    for (Throwable each = status.getCause(); each != null; each = each.getCause()) {
      String message = each.getMessage();
      if (message != null && HTTP_IN_HEX.matcher(message.toLowerCase(Locale.ROOT)).find()) {
        return true;
      }
    }
    return false;
  }

  /** Explains the mistake, and suggests the right port. */
  static String detail(String address, Status status) {
    boolean http = speaksHttp(status);
    return address
        + " is not a master's gRPC port: "
        + (http
            ? "it speaks HTTP, as the port two above does"
            : "it may be a chunkserver's, or a master's raft port, which is one above")
        + suggestion(address, http ? HTTP : RAFT);
  }

  private static String suggestion(String address, int offset) {
    try {
      return "; for that master try " + HostPort.parse(address).above(-offset);
    } catch (IllegalArgumentException noPort) {
      return "";
    }
  }
}
