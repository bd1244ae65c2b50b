package io.oncefs.ops.cli.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.oncefs.common.config.Finding;
import io.oncefs.common.config.Validated;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;

/** The valid configuration keys, which the modules' {@code reference.conf} files list. */
final class KnownKeys {
  private static final String ROOT = "oncefs";

  private final SortedMap<String, ConfigValue> keys;

  private KnownKeys(SortedMap<String, ConfigValue> keys) {
    this.keys = keys;
  }

  static KnownKeys of(Config reference) {
    return new KnownKeys(Validated.leaves(reference));
  }

  /**
   * Returns a key's environment variable, such as {@code ONCEFS_MASTER_DATA_DIR} for {@code
   * oncefs.master.data-dir}.
   */
  static String variable(String key) {
    return key.replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);
  }

  Iterable<String> names() {
    return keys.keySet();
  }

  /** Refuses an unknown key under {@code oncefs}. An empty section sets nothing. */
  void check(Config file) throws CommandFailure {
    for (Map.Entry<String, ConfigValue> each : Validated.leaves(file).entrySet()) {
      boolean emptySection =
          each.getValue() instanceof ConfigObject
              && keys.keySet().stream().anyMatch(known -> known.startsWith(each.getKey() + "."));
      if (!emptySection) {
        check(each.getKey(), "in " + Finding.origin(each.getValue()));
      }
    }
  }

  /**
   * Finds keys outside {@code oncefs} that look like a known key whose prefix is missing or
   * misspelled. Other keys there are legal: a file may define variables for substitutions.
   *
   * @param file unresolved
   * @param effective all sources, resolved
   */
  List<Finding> misplaced(Config file, Config effective) {
    String substitutions = file.root().render(ConfigRenderOptions.concise()).replace("${?", "${");
    Map<String, ConfigValue> values = Validated.leaves(effective);
    List<Finding> findings = new ArrayList<>();
    for (Map.Entry<String, ConfigValue> each : effective.withoutPath(ROOT).entrySet()) {
      String key = each.getKey();
      if (!file.root().containsKey(ConfigUtil.splitPath(key).get(0))
          || substitutions.contains("${" + key + "}")) {
        continue;
      }
      String lower = key.toLowerCase(Locale.ROOT);
      List<String> intended =
          keys.keySet().stream()
              .filter(known -> known.endsWith("." + lower) || distance(known, lower) <= 2)
              .toList();
      if (!intended.isEmpty()
          && intended.stream().map(values::get).allMatch(v -> v != null && Settings.isDefault(v))) {
        String problem = "this key has no effect; write " + String.join(" or ", intended);
        // Continuing would send the command to whichever cluster has the default ports.
        boolean otherMasters =
            intended.contains(Settings.MASTERS)
                && !effective
                    .getString(Settings.MASTERS)
                    .startsWith(String.valueOf(each.getValue().unwrapped()));
        findings.add(
            otherMasters
                ? Finding.error(key, each.getValue(), problem)
                : Finding.warning(key, each.getValue(), problem));
      }
    }
    return findings;
  }

  void check(String key, String source) throws CommandFailure {
    if (!keys.containsKey(key)) {
      throw unknown(key, source);
    }
  }

  private CommandFailure unknown(String key, String source) {
    String nearest =
        keys.keySet().stream()
            .min(Comparator.comparingInt(known -> distance(known, key)))
            .orElse(ROOT);
    return new CommandFailure(
        ExitCode.USAGE,
        "unknown key " + key + " (" + source + "); the nearest known one is " + nearest,
        "oncefs config explain " + nearest);
  }

  /** Returns the Levenshtein distance between two strings. */
  static int distance(String from, String to) {
    int[] row = new int[to.length() + 1];
    for (int j = 0; j < row.length; j++) {
      row[j] = j;
    }
    for (int i = 1; i <= from.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j < row.length; j++) {
        int replace = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replace, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[to.length()];
  }
}
