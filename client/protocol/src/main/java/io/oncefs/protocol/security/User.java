package io.oncefs.protocol.security;

import io.oncefs.common.Checks;
import io.oncefs.common.Printable;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An authenticated client, as file permissions see it. It is logged with each of its changes.
 *
 * @param groups the primary group first
 * @param superuser whether it has the admin role, which passes every permission check
 * @param byToken whether it presented a bearer token, with which it cannot obtain further ones
 */
public record User(String name, List<String> groups, boolean superuser, boolean byToken) {
  public static final int GROUPS_MAX = 64;

  /** The name in the certificates of all S3 gateways. This user owns the access keys. */
  public static final String GATEWAY = "oncefs-gateway";

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.@+-]{0,127}");

  public User {
    groups = List.copyOf(groups);
  }

  public static boolean isValidName(String name) {
    return NAME.matcher(name).matches();
  }

  /**
   * Returns the name of a user, group or cluster if it is valid.
   *
   * @throws IllegalArgumentException if it is not
   */
  public static String checkName(String what, String name) {
    if (!isValidName(name)) {
      throw new IllegalArgumentException(
          Printable.excerpt(name)
              + " is invalid: a "
              + what
              + " name has 1 to 128 letters, digits and characters of _.@+- and starts with a"
              + " letter, a digit or _");
    }
    return name;
  }

  /** Like {@link #checkName}, for the groups of one user. */
  public static List<String> checkGroups(List<String> groups) {
    Checks.argument(groups.size() <= GROUPS_MAX, "a user has at most %s groups", GROUPS_MAX);
    groups.forEach(each -> checkName("group", each));
    return groups;
  }

  /** Returns whether a name is one that only the certificates of administrators have. */
  public static boolean namesAdministrator(String name) {
    return name.equals("admin") || name.startsWith("admin@");
  }
}
