package io.oncefs.common.config;

import io.oncefs.common.Checks;
import io.oncefs.common.HostPort;
import java.util.List;
import java.util.regex.Pattern;

/** Parses a list of master addresses that are separated by commas, white space or both. */
public final class MasterList {
  private static final Pattern SEPARATOR = Pattern.compile("[,\\s\\h]+");
  private static final Pattern GAP = Pattern.compile(",\\s*,");
  private static final int DEFAULT_PORT = 9640;

  private MasterList() {}

  /**
   * Returns the addresses as written.
   *
   * @throws IllegalArgumentException if there is none, or if one is empty or not HOST[:PORT]
   */
  public static List<String> parse(String text) {
    List<String> masters = SEPARATOR.splitAsStream(text).filter(each -> !each.isEmpty()).toList();
    Checks.argument(
        !masters.isEmpty() && !GAP.matcher(text).find(),
        "masters are host:port,host:port,...; got '%s'",
        text);
    masters.forEach(MasterList::withPort);
    return masters;
  }

  /** Adds the default port to an address that has none. */
  public static String withPort(String address) {
    return HostPort.parse(address, DEFAULT_PORT).toString();
  }
}
