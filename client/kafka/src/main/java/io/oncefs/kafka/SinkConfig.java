package io.oncefs.kafka;

import io.oncefs.client.OnceFs;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.CaseInsensitiveValidString;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.jspecify.annotations.Nullable;

/** The connector's settings. Keys that start with {@code oncefs.} are those of the client. */
final class SinkConfig extends AbstractConfig {
  private static final String MASTERS = "oncefs.masters";
  private static final String TLS_DIR = "oncefs.tls.dir";
  private static final String TOKEN = "oncefs.token";
  private static final String DIRECTORY = "directory";
  private static final String FORMAT = "format";
  private static final String ROLL_BYTES = "roll.bytes";
  private static final String ROLL_MS = "roll.ms";
  private static final String RETRY_BACKOFF_MS = "retry.backoff.ms";

  // The worker reads these two. A connector cannot change the settings of its consumers.
  static final String ISOLATION = "consumer.override.isolation.level";
  static final String OFFSET_RESET = "consumer.override.auto.offset.reset";

  private static final Pattern PATH = Pattern.compile("/|(/(?!\\.\\.?(/|$))[^/\\p{Cc}]+)++/?");

  SinkConfig(Map<String, String> settings) {
    super(definition(), settings, false);
  }

  static ConfigDef definition() {
    return new ConfigDef()
        .define(
            MASTERS,
            ConfigDef.Type.STRING,
            ConfigDef.NO_DEFAULT_VALUE,
            SinkConfig::checkMasters,
            Importance.HIGH,
            "The masters, as host:port separated by commas.")
        .define(
            DIRECTORY,
            ConfigDef.Type.STRING,
            ConfigDef.NO_DEFAULT_VALUE,
            SinkConfig::checkDirectory,
            Importance.HIGH,
            "The OnceFS directory that receives TOPIC/PARTITION/OFFSET files.")
        .define(
            FORMAT,
            ConfigDef.Type.STRING,
            Format.JSON.setting(),
            CaseInsensitiveValidString.in(
                Stream.of(Format.values()).map(Format::setting).toArray(String[]::new)),
            Importance.HIGH,
            "json writes each value as a line of JSON, and envelope adds its key, topic, partition,"
                + " offset and timestamp. raw writes a string or bytes and a newline, and"
                + " length-prefixed puts a 4-byte big-endian length before them instead.")
        .define(
            ROLL_BYTES,
            ConfigDef.Type.LONG,
            1L << 30,
            Range.atLeast(1),
            Importance.MEDIUM,
            "A file is finished when it reaches this size.")
        .define(
            ROLL_MS,
            ConfigDef.Type.LONG,
            3_600_000L,
            Range.atLeast(1),
            Importance.MEDIUM,
            "A file is finished this long after its first record was written.")
        .define(
            RETRY_BACKOFF_MS,
            ConfigDef.Type.LONG,
            5_000L,
            Range.atLeast(1),
            Importance.LOW,
            "How long a task waits after OnceFS was unavailable or another task fenced it.")
        .define(
            TLS_DIR,
            ConfigDef.Type.STRING,
            null,
            Importance.MEDIUM,
            "For a secure cluster, the directory on each worker with ca.crt, and with tls.crt and"
                + " tls.key unless a token is used.")
        .define(
            TOKEN,
            ConfigDef.Type.PASSWORD,
            null,
            Importance.MEDIUM,
            "The bearer token to present instead of a certificate.");
  }

  private static void checkMasters(String key, @Nullable Object value) {
    try {
      var unused = OnceFs.builder(Objects.toString(value, ""));
    } catch (IllegalArgumentException invalid) {
      throw new ConfigException(key, value, invalid.getMessage());
    }
  }

  private static void checkDirectory(String key, @Nullable Object value) {
    if (!PATH.matcher(Objects.toString(value, "")).matches()) {
      throw new ConfigException(key, value, "expected an absolute path, such as /topics");
    }
  }

  /** Returns every key with its problems. */
  static List<ConfigValue> validate(Map<String, String> settings) {
    Map<String, ConfigValue> values = new LinkedHashMap<>(definition().validateAll(settings));
    settings.forEach((key, value) -> {
      if (key.startsWith("oncefs.") && value != null) {
        try {
          var unused = OnceFs.builder("localhost", Map.of(key, value));
        } catch (IllegalArgumentException invalid) {
          values.computeIfAbsent(key, ConfigValue::new).addErrorMessage(invalid.getMessage());
        }
      }
    });
    if (values.values().stream().allMatch(each -> each.errorMessages().isEmpty())) {
      try {
        new SinkConfig(settings).connect().close();
      } catch (ConfigException credentials) {
        values.computeIfAbsent(TLS_DIR, ConfigValue::new).addErrorMessage(credentials.getMessage());
      }
    }
    return List.copyOf(values.values());
  }

  /** Creates a client, without contacting a server. */
  OnceFs connect() {
    Map<String, String> settings = new HashMap<>();
    originals()
        .forEach((key, value) -> {
          if (value != null) {
            settings.put(key, value.toString());
          }
        });
    try {
      return OnceFs.builder(getString(MASTERS), settings).connect();
    } catch (IllegalArgumentException invalid) {
      throw new ConfigException(invalid.getMessage());
    }
  }

  /** Whether the user has decided for this connector if it copies aborted records. */
  boolean namesIsolation() {
    return originals().get(ISOLATION) != null;
  }

  /** Whether the user has asked this connector to continue after records that have expired. */
  boolean skipsExpired() {
    Object policy = originals().get(OFFSET_RESET);
    return policy != null && !policy.toString().strip().equalsIgnoreCase("none");
  }

  String connectorName() {
    return Objects.toString(originals().get("name"), "");
  }

  String directoryOf(TopicPartition partition) {
    String root = getString(DIRECTORY);
    return root + (root.endsWith("/") ? "" : "/") + partition.topic() + "/" + partition.partition();
  }

  Format format() {
    return Format.valueOf(getString(FORMAT).toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  long rollBytes() {
    return getLong(ROLL_BYTES);
  }

  long rollMillis() {
    return getLong(ROLL_MS);
  }

  long retryBackoffMillis() {
    return getLong(RETRY_BACKOFF_MS);
  }
}
