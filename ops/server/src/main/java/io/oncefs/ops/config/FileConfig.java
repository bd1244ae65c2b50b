package io.oncefs.ops.config;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import io.oncefs.common.ClusterId;
import io.oncefs.common.config.Finding;
import io.oncefs.common.config.MasterList;
import io.oncefs.common.config.Rule;
import io.oncefs.common.config.Validated;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Parses {@code oncefs.conf} for every command, script and server. */
public final class FileConfig {
  public static final String CLUSTER = "oncefs.cluster";
  public static final String MASTERS = "oncefs.masters";

  /** The rules for the keys that identify a cluster. */
  public static final Map<String, Rule> RULES =
      Map.of(CLUSTER, Rule.text(FileConfig::clusterId), MASTERS, Rule.masters());

  private FileConfig() {}

  /**
   * Parses a HOCON file in UTF-8, or in UTF-16 with a byte order mark. Substitutions stay
   * unresolved.
   *
   * @throws ConfigException for a syntax error, with file and line
   */
  public static Config parse(Path file) throws IOException {
    ConfigParseOptions options = ConfigParseOptions.defaults().setAllowMissing(false);
    if (Files.isRegularFile(file)) {
      byte[] bytes = Files.readAllBytes(file);
      boolean wide = bytes.length >= 2 && (bytes[0] ^ bytes[1]) == 1 && (bytes[0] | 1) == -1;
      String text = new String(bytes, wide ? UTF_16 : UTF_8);
      boolean onlyCarriageReturns = text.contains("\r") && !text.contains("\n");
      if (wide || onlyCarriageReturns) {
        return ConfigFactory.parseString(
            text.replaceAll("\r\n?", "\n"), options.setOriginDescription(file.toString()));
      }
    }
    // Given the file itself, the parser finds includes relative to it.
    return ConfigFactory.parseFile(file.toFile(), options);
  }

  /** Reads the cluster id and the masters, which the file itself must set. */
  static Quorum quorum(Path file) throws IOException {
    try {
      Config own = parse(file);
      Config reference = ConfigFactory.defaultReference();
      Validated read = Validated.of(own.withFallback(reference).resolve(), reference, RULES);
      for (Finding each : read.findings()) {
        if (each.error()) {
          throw new IOException(each.message());
        }
      }
      for (String key : new String[] {CLUSTER, MASTERS}) {
        if (!Validated.leaves(own).containsKey(key) || read.config().getString(key).isEmpty()) {
          throw new IOException(file + " does not set " + key);
        }
      }
      return new Quorum(
          clusterId(read.config().getString(CLUSTER)),
          MasterList.parse(read.config().getString(MASTERS)));
    } catch (ConfigException invalid) {
      throw new IOException(invalid.getMessage(), invalid);
    }
  }

  private static ClusterId clusterId(String text) {
    try {
      return ClusterId.parse(text);
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException("expected the UUID of a cluster", malformed);
    }
  }
}
