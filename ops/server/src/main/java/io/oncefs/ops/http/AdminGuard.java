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
 * Who may change something over the admin HTTP: whoever shows the token. Where none is set, only
 * somebody on the machine of a master, and no browser: a page from elsewhere could make it post,
 * but not with this header.
 */
public final class AdminGuard {
  static final String HEADER = "Authorization";
  static final String SCHEME = "Bearer ";

  private final String token;
  private final Predicate<InetAddress> masters;

  /**
   * For one token.
   *
   * @param token {@code oncefs.admin-token}; empty if none is set
   * @param masters whether another machine is that of a master
   */
  public AdminGuard(String token, Predicate<InetAddress> masters) {
    this.token = token;
    this.masters = masters;
  }

  /**
   * Why the caller is refused; null if it is not.
   *
   * @param shown what it sent as {@link #HEADER}
   */
  public @Nullable HttpResponse refusal(List<String> shown, InetAddress caller) {
    HttpResponse missing = refusalWithoutHeader(shown);
    if (missing != null) {
      return missing;
    }
    if (token.isEmpty()) {
      return isHere(caller) || masters.test(caller)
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
    byte[] given = shown.get(0).substring(SCHEME.length()).getBytes(UTF_8);
    return MessageDigest.isEqual(expected, given)
        ? null
        : HttpResponse.failure(
            403, "WRONG_TOKEN", "the token does not match this master's oncefs.admin-token");
  }

  /** A browser sends its certificate for any page's request, but never this header. */
  static @Nullable HttpResponse refusalWithoutHeader(List<String> shown) {
    return shown.size() == 1 && shown.get(0).startsWith(SCHEME)
        ? null
        : HttpResponse.failure(
            401, "NO_TOKEN", "a change requires the header '" + HEADER + ": Bearer'");
  }

  private static boolean isHere(InetAddress caller) {
    try {
      return caller.isLoopbackAddress() || NetworkInterface.getByInetAddress(caller) != null;
    } catch (SocketException unknown) {
      return false;
    }
  }
}
