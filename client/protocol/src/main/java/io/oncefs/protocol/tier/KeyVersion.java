package io.oncefs.protocol.tier;

import io.oncefs.common.Checks;
import java.util.regex.Pattern;

/**
 * Names one version of a key that encrypts images. It holds no secret.
 *
 * @param number counts from 1
 */
public record KeyVersion(String name, int number) {
  /** The most versions of all keys that a cluster may have. */
  public static final int COUNT_MAX = 1_000;

  /** The limit of a wrapped data key, in bytes. */
  public static final int WRAPPED_BYTES_MAX = 1_024;

  public static final String NAME_RULE =
      "a key's name has 1 to 63 lower-case letters, digits, hyphens and underscores, and begins and"
          + " ends with a letter or a digit";

  private static final Pattern NAME = Pattern.compile("[a-z0-9](?:[a-z0-9_-]{0,61}[a-z0-9])?");

  public KeyVersion {
    Checks.argument(isName(name), "%s", NAME_RULE);
    Checks.argument(number >= 1, "the versions of a key count from 1");
  }

  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  @Override
  public String toString() {
    return "version " + number + " of the key " + name;
  }
}
