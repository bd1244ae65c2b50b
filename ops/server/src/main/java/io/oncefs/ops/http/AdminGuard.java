package io.oncefs.ops.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.security.MessageDigest;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes changes over the admin HTTP port. A caller must present the admin token. If none is
 * set, the caller must be on this machine or a master's. The header is required either way, because
 * a foreign web page can make a browser post, but not with this header.
 */
public final class AdminGuard {
  static final String HEADER = "Authorization";
  static final String SCHEME = "Bearer ";

  private static final Pattern PORT = Pattern.compile(":[0-9]*$");
  private static final Pattern NO_FOREIGN_NAME = Pattern.compile("localhost|[0-9.]+|\\[.*]");

  private final Set<String> names;
  private final String token;
  private final Predicate<InetAddress> masters;

  /**
   * Creates a guard.
   *
   * @param token {@code oncefs.admin-token}; empty if none is set
   * @param masters tests whether an address is that of a master's host
   */
  public AdminGuard(String token, Predicate<InetAddress> masters) {
    this(token, masters, Set.of());
  }

  private AdminGuard(String token, Predicate<InetAddress> masters, Set<String> names) {
    this.token = token;
    this.masters = masters;
    this.names = names;
  }

  /** Returns a guard that also answers to these host names, each with or without a port. */
  public AdminGuard answeringTo(List<String> hosts) {
    Stream<String> added = hosts.stream().map(AdminGuard::nameIn);
    return new AdminGuard(
        token,
        masters,
        Stream.concat(names.stream(), added).collect(Collectors.toUnmodifiableSet()));
  }

  private static String nameIn(String host) {
    String name = PORT.matcher(host.toLowerCase(Locale.ROOT)).replaceFirst("");
    return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }

  /**
   * Refuses a caller without an identity that uses a foreign name. A web page can point its own
   * name at this server, and may then send any request and read the response.
   *
   * @param host the request's {@code Host} header, which every browser sends
   */
  @Nullable HttpResponse refusalOfHost(@Nullable String host) {
    return host == null
            || names.contains(nameIn(host))
            || NO_FOREIGN_NAME.matcher(nameIn(host)).matches()
        ? null
        : HttpResponse.failure(
            403,
            "WRONG_HOST",
            "without authentication, address this server as localhost, by its IP address, by the"
                + " name in its own address, or by one of oncefs.admin-hosts");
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
