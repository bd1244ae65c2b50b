package io.oncefs.common.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A configuration whose values were checked against their rules.
 *
 * @param config has every valid value in a spelling that its getters accept
 */
public record Validated(Config config, List<Finding> findings) {
  private static final String ROOT = "oncefs";

  /**
   * Checks every value that has a rule and differs from its default.
   *
   * @param config must be resolved
   * @param reference the defaults
   */
  public static Validated of(Config config, Config reference, Map<String, Rule> rules) {
    Config usable = config;
    List<Finding> findings = new ArrayList<>();
    for (Map.Entry<String, ConfigValue> each : leaves(config).entrySet()) {
      String key = each.getKey();
      ConfigValue value = each.getValue();
      Rule rule = rules.get(key);
      if (rule == null || value.equals(reference.getValue(key))) {
        continue;
      }
      try {
        ConfigValue checked =
            rule.check(
                value,
                reference.getValue(key),
                problem -> findings.add(Finding.warning(key, value, problem)));
        usable = usable.withValue(key, checked);
      } catch (IllegalArgumentException wrong) {
        findings.add(Finding.error(key, value, String.valueOf(wrong.getMessage())));
      }
    }
    return new Validated(usable, List.copyOf(findings));
  }

  /** Returns every key under {@code oncefs}, including those whose value is null. */
  public static SortedMap<String, ConfigValue> leaves(Config config) {
    SortedMap<String, ConfigValue> leaves = new TreeMap<>();
    ConfigValue ours = config.root().get(ROOT);
    if (ours != null) {
      collect(ROOT, ours, leaves);
    }
    return leaves;
  }

  private static void collect(String path, ConfigValue value, Map<String, ConfigValue> into) {
    if (value instanceof ConfigObject object && !object.isEmpty()) {
      object.forEach((name, child) -> collect(path + "." + name, child, into));
    } else {
      into.put(path, value);
    }
  }
}
