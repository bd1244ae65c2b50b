package io.oncefs.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkConnector;

/** Copies each partition of the topics to a series of files, with every record exactly once. */
public final class OnceFsSinkConnector extends SinkConnector {
  static final String VERSION = readVersion();

  private Map<String, String> settings = Map.of();

  /** Called by the Connect worker. */
  public OnceFsSinkConnector() {}

  private static String readVersion() {
    try (InputStream in = OnceFsSinkConnector.class.getResourceAsStream("version.txt")) {
      return new String(Objects.requireNonNull(in, "version.txt").readAllBytes(), UTF_8).strip();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  @Override
  public String version() {
    return VERSION;
  }

  @Override
  public ConfigDef config() {
    return SinkConfig.definition();
  }

  /** Also checks the client's settings and certificates. It contacts no server. */
  @Override
  public Config validate(Map<String, String> settings) {
    return new Config(SinkConfig.validate(settings));
  }

  @Override
  public void start(Map<String, String> settings) {
    this.settings = new SinkConfig(settings).originalsStrings();
  }

  @Override
  public Class<? extends Task> taskClass() {
    return OnceFsSinkTask.class;
  }

  @Override
  public List<Map<String, String>> taskConfigs(int maxTasks) {
    return Collections.nCopies(maxTasks, settings);
  }

  /**
   * Skips to later offsets, and refuses earlier ones. Resetting an offset leaves the files alone,
   * so the partition continues where they end.
   */
  @Override
  public boolean alterOffsets(Map<String, String> settings, Map<TopicPartition, Long> offsets) {
    SinkConfig config = new SinkConfig(settings);
    try (OnceFs client = config.connect()) {
      for (Map.Entry<TopicPartition, Long> each : offsets.entrySet()) {
        if (each.getValue() != null) {
          new PartitionDirectory(client, config, each.getKey()).skipTo(each.getValue());
        }
      }
    } catch (OnceFsException failed) {
      throw new ConnectException("cannot alter the offsets: " + failed.getMessage(), failed);
    }
    return offsets.values().stream().allMatch(Objects::nonNull);
  }

  @Override
  public void stop() {}
}
