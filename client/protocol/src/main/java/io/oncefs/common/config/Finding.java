package io.oncefs.common.config;

import com.typesafe.config.ConfigValue;

/**
 * A mistake in one setting.
 *
 * @param message names the key, the value, and the file and line or other source
 * @param error true if the value cannot be used; false if it is usable but probably not intended
 */
public record Finding(String key, String message, boolean error) {

  /** Creates a finding for a value that cannot be used. */
  public static Finding error(String key, ConfigValue value, String problem) {
    return new Finding(key, describe(key, value) + ": " + problem, true);
  }

  /** Creates a finding for a value that is usable but probably not intended. */
  public static Finding warning(String key, ConfigValue value, String problem) {
    return new Finding(key, describe(key, value) + ": " + problem, false);
  }

  /** Such as {@code oncefs.client.poll = maybe (/etc/oncefs.conf, line 3)}. */
  public static String describe(String key, ConfigValue value) {
    return key + " = " + (isSecret(key) ? "***" : value.unwrapped()) + " (" + origin(value) + ")";
  }

  /** The file and line of a value, or its other source. */
  public static String origin(ConfigValue value) {
    return value.origin().description().replaceAll(": (\\d+(-\\d+)?)$", ", line $1");
  }

  /** Whether the value of this key must not be shown. */
  public static boolean isSecret(String key) {
    return key.matches(".*(secret|password|token).*");
  }
}
