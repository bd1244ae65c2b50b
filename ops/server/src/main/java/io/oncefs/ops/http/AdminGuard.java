package io.oncefs.ops.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes changes over the admin HTTP port. A caller must present the admin token. If none is
 * set, the caller must be on this machine or a master's. The header is required either way, because
 * a foreign web page can make a browser post, but not with this header.
 */
public final class AdminGuard {
  static final String HEADER = "Authorization";
  static final String SCHEME = "Bearer ";

  private final String token;
  private final Predicate<InetAddress> masters;

  /**
   * Creates a guard.
   *
   * @param token {@code oncefs.admin-token}; empty if none is set
   * @param masters tests whether an address is that of a master's host
   */
  public AdminGuard(String token, Predicate<InetAddress> masters) {
    this.token = token;
    this.masters = masters;
  }

  /**
   * Returns the response that refuses the caller, or null if it is authorized.
   *
   * @param headers the request's values of {@link #HEADER}
   */
  public @Nullable HttpResponse refusal(List<String> headers, InetAddress caller) {
    HttpResponse missing = refusalWithoutHeader(headers);
    if (missing != null) {
      return missing;
    }
    if (token.isEmpty()) {
      return isLocal(caller) || masters.test(caller)
          ? null
          : HttpResponse.failure(
              403,
              "NO_TOKEN_SET",
              caller.getHostAddress()
                  + " is not an address in oncefs.masters, and a change from another host requires"
                  + " a token: set the same oncefs.admin-token for the masters and for this"
                  + " command, or run the command on a master's host");
    }
    byte[] expected = token.getBytes(UTF_8);
    byte[] given = headers.get(0).substring(SCHEME.length()).getBytes(UTF_8);
    return MessageDigest.isEqual(expected, given)
        ? null
        : HttpResponse.failure(
            403, "WRONG_TOKEN", "the token does not match this master's oncefs.admin-token");
  }

  /** A browser sends its certificate for any page's request, but never this header. */
  static @Nullable HttpResponse refusalWithoutHeader(List<String> headers) {
    return headers.size() == 1 && headers.get(0).startsWith(SCHEME)
        ? null
        : HttpResponse.failure(
            401, "NO_TOKEN", "a change requires the header '" + HEADER + ": Bearer'");
  }

  private static boolean isLocal(InetAddress caller) {
    try {
      return caller.isLoopbackAddress() || NetworkInterface.getByInetAddress(caller) != null;
    } catch (SocketException unknown) {
      return false;
    }
  }
}
