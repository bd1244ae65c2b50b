package io.oncefs.common;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;

/**
 * A server's address, written {@code host:port}. Parsing never looks up a name or opens a socket.
 *
 * <p>The host keeps its spelling, including case and the form of an IPv6 address, because a
 * master's id is derived from the text of its address.
 *
 * @param host a host name, an IPv4 address, or an IPv6 address in brackets
 */
public record HostPort(String host, int port) {
  public static final int PORT_MAX = 65_535;

  public HostPort {
    Checks.argument(
        port > 0 && port <= PORT_MAX, "'%s:%d' has no port from 1 to %d", host, port, PORT_MAX);
  }

  /**
   * Parses {@code host:port} or {@code [IPv6 address]:port}.
   *
   * @throws IllegalArgumentException if the text is malformed; the message says how to write it
   */
  public static HostPort parse(String text) {
    HostAndPort parts = split(text, "HOST:PORT");
    Checks.argument(
        parts.hasPort(),
        "'%s' is not HOST:PORT%s",
        text,
        parts.getHost().contains(":") ? ": write an IPv6 address as [ADDRESS]:PORT" : "");
    return new HostPort(checkedHost(parts, text, "HOST:PORT"), parts.getPort());
  }

  /**
   * Parses an address that a user has given, and names its origin in the error.
   *
   * @param name the option, argument or setting that the text came from
   * @throws IllegalArgumentException if the text is empty or malformed
   */
  public static HostPort parseNamed(String name, String text) {
    Checks.argument(!text.isBlank(), "%s is empty; give it as HOST:PORT", name);
    try {
      return parse(text);
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(name + ": " + malformed.getMessage(), malformed);
    }
  }

  /**
   * Parses an address whose port may be left out. An IPv6 address needs its brackets even then,
   * because its last group could be meant as a port.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static HostPort parse(String text, int defaultPort) {
    boolean hasNoPort = !text.contains(":") || text.endsWith("]");
    return hasNoPort ? new HostPort(parseHost(text), defaultPort) : parse(text);
  }

  /**
   * Parses a host without a port. An IPv6 address may have brackets or not.
   *
   * @return the host as it is written before {@code :port}
   * @throws IllegalArgumentException if the text is malformed or has a port
   */
  public static String parseHost(String text) {
    HostAndPort parts = split(text, "a host");
    Checks.argument(
        !parts.hasPort() && (!text.endsWith(":") || text.endsWith("::")),
        "'%s' is not a host: leave out the port",
        text);
    return checkedHost(parts, text, "a host");
  }

  /**
   * Parses the host by which other machines are to reach a server.
   *
   * @return the host as it is written before {@code :port}
   * @throws IllegalArgumentException if it is malformed or does not identify one machine to others
   */
  public static String parseAdvertisedHost(String text) {
    String host = parseHost(text);
    String bare = withoutBrackets(host);
    Checks.argument(
        !bare.contains("%"), "'%s' has a zone id, which is valid on one machine only", text);
    Checks.argument(
        !bare.matches("[0-9.]+") || InetAddresses.isInetAddress(bare),
        "'%s' is not an IPv4 address: write four numbers from 0 to 255 without leading zeros",
        text);
    if (InetAddresses.isInetAddress(bare)) {
      InetAddress address = InetAddresses.forString(bare);
      Checks.argument(
          !address.isAnyLocalAddress(),
          "%s is a wildcard address, which other hosts cannot reach",
          text);
      Checks.argument(
          !address.isMulticastAddress() && !InetAddresses.isMaximum(address),
          "'%s' is a multicast or broadcast address",
          text);
      Checks.argument(
          !(address instanceof Inet6Address && address.isLinkLocalAddress()),
          "'%s' is a link-local address, which cannot be reached without a zone id",
          text);
    }
    return host;
  }

  /**
   * Parses the address by which other machines are to reach a server.
   *
   * @param ports how many consecutive ports the server takes, beginning with this one
   * @throws IllegalArgumentException as {@link #parseAdvertisedHost}, or if the ports do not fit
   */
  public static HostPort parseAdvertised(String text, int ports) {
    HostPort address = parse(text);
    return new HostPort(parseAdvertisedHost(address.host), address.port).requireRoomFor(ports);
  }

  private static HostAndPort split(String text, String expected) {
    Checks.argument(
        !text.contains("/"), "'%s' is not %s: leave out the scheme and the path", text, expected);
    try {
      return HostAndPort.fromString(text);
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(
          text.matches("[^,]*:[^:\\]]+")
              ? "'" + text + "' has no port from 1 to " + PORT_MAX
              : "'" + text + "' is not " + expected,
          malformed);
    }
  }

  private static String checkedHost(HostAndPort parts, String text, String expected) {
    String bare = parts.getHost();
    String host = bare.contains(":") ? "[" + bare + "]" : bare;
    Checks.argument(
        isHostOfUri(host),
        "'%s' is not %s: a host is an IP address, or a name of letters, digits, hyphens and dots",
        text,
        expected);
    return host;
  }

  /** gRPC, Ratis and the HTTP client put a host into a URI, so they accept what a URI does. */
  private static boolean isHostOfUri(String host) {
    try {
      return host.equals(new URI("//" + host).getHost());
    } catch (URISyntaxException malformed) {
      return false;
    }
  }

  private static String withoutBrackets(String host) {
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  /**
   * Returns this address if that many consecutive ports exist, beginning with its own.
   *
   * @throws IllegalArgumentException if they do not
   */
  public HostPort requireRoomFor(int ports) {
    int firstMax = PORT_MAX - ports + 1;
    Checks.argument(
        port <= firstMax,
        "'%s' has no port from 1 to %d: a server takes %d ports in a row",
        this,
        firstMax,
        ports);
    return this;
  }

  /** Returns the address on the same host that is this many ports higher, or lower if negative. */
  public HostPort above(int ports) {
    return new HostPort(host, port + ports);
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
