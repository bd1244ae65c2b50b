package io.oncefs.ops.cli.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import io.oncefs.chunk.ChunkConfig;
import io.oncefs.client.ClientEvents;
import io.oncefs.client.OnceFs;
import io.oncefs.common.ClusterId;
import io.oncefs.common.config.ClientRules;
import io.oncefs.common.config.Finding;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.common.config.Validated;
import io.oncefs.master.MasterConfig;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.config.DaemonSettings;
import io.oncefs.ops.config.FileConfig;
import io.oncefs.ops.daemon.DaemonLogging;
import io.oncefs.ops.http.BuildVersion;
import io.oncefs.ops.s3.GatewaySettings;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The effective configuration. */
public final class Settings {
  static final String MASTERS = FileConfig.MASTERS;
  static final String CLUSTER = FileConfig.CLUSTER;

  private final Config config;
  private final List<Finding> findings;
  private final boolean mastersOverruleCluster;

  /**
   * As the loader laid them over each other.
   *
   * @param mastersOverruleCluster whether the masters are named by a stronger source than the
   *     cluster is
   */
  Settings(Config config, List<Finding> findings, boolean mastersOverruleCluster) {
    this.config = config;
    this.findings = List.copyOf(findings);
    this.mastersOverruleCluster = mastersOverruleCluster;
  }

  /**
   * Reports the mistakes in the configuration. A bad value in a section that the command does not
   * use is only a warning, so that a mistake in a client setting cannot keep a server down.
   *
   * @throws CommandFailure for a bad value that the command uses; it carries the other such values
   */
  void check(Section used, Consumer<String> warn) throws CommandFailure {
    CommandFailure first = null;
    for (Finding each : findings) {
      boolean matters = uses(used, each.key());
      if (each.error() != matters) {
        warn.accept(each.message());
      }
      if (!each.error() || !matters) {
        continue;
      }
      CommandFailure failure =
          new CommandFailure(
              ExitCode.USAGE,
              "configuration: " + each.message(),
              Rules.ALL.containsKey(each.key()) ? "oncefs config explain " + each.key() : null);
      if (first == null) {
        first = failure;
      } else {
        first.addSuppressed(failure);
      }
    }
    if (first != null) {
      throw first;
    }
  }

  private boolean uses(Section section, String key) {
    boolean ignored =
        key.equals(CLUSTER)
            && mastersOverruleCluster
            && section != Section.MASTER
            && section != Section.ALL;
    return section.uses(key) && !ignored;
  }

  /** One key as it stands. */
  public record Value(String key, String value, String origin) {}

  /** host:port of every master, comma separated. */
  public String masters() throws CommandFailure {
    return text(MASTERS);
  }

  /** The cluster that the masters have to be of; empty if it is whichever they are of. */
  public Optional<ClusterId> expectedCluster() throws CommandFailure {
    String id = text(CLUSTER);
    if (id.isEmpty() || mastersOverruleCluster) {
      return Optional.empty();
    }
    return Optional.of(ClusterId.parse(id));
  }

  static boolean isDefault(ConfigValue value) {
    return value.origin().description().contains("reference.conf");
  }

  /** Whether nobody said who they are. */
  public boolean mastersAreDefault() {
    return isDefault(config.getValue(MASTERS));
  }

  /** What a change over the admin HTTP has to show; empty if none is set. */
  public String adminToken() throws CommandFailure {
    return text("oncefs.admin-token");
  }

  /**
   * More flags for the Java VM of servers.
   *
   * @param kind {@code master}, {@code chunkserver} or {@code gateway}
   */
  public String javaOptions(String kind) throws CommandFailure {
    return text("oncefs." + kind + ".java-options");
  }

  /** Makes the configured certificate or token the identity of this process's clients. */
  void useCredentials() throws CommandFailure {
    try {
      Credentials.setProcessDefault(Credentials.forClient(read(() -> TlsSettings.of(config))));
    } catch (IOException unusable) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "configuration: " + Credentials.explain(unusable),
          "oncefs config explain " + TlsSettings.DIRECTORY,
          unusable);
    }
  }

  /** What a master is started with. */
  public MasterConfig master() throws CommandFailure {
    return read(() -> MasterConfig.of(config, BuildVersion.current()));
  }

  /** What a chunkserver is started with. */
  public ChunkConfig chunkserver() throws CommandFailure {
    return read(() -> ChunkConfig.of(config));
  }

  /** What each disk of a chunkserver is started with. */
  public List<ChunkConfig> disks() throws CommandFailure {
    return read(daemon()::disks);
  }

  /** What a gateway is started with. */
  public GatewaySettings gateway() throws CommandFailure {
    return read(() -> GatewaySettings.of(config));
  }

  /** Makes the client settings those of every client that this process creates. */
  public void useClientSettings() {
    changedForClients().forEach(System::setProperty);
    ConfigFactory.invalidateCaches();
  }

  /** The settings of a server's process. */
  public DaemonSettings daemon() {
    return new DaemonSettings(config);
  }

  /** Logging as a server does it, to where {@code oncefs.log.file} says. */
  public void startLogging() throws CommandFailure {
    DaemonLogging.use(daemon());
    String file = text("oncefs.log.file");
    if (file.isEmpty()) {
      DaemonLogging.toStandardOutput();
    } else {
      DaemonLogging.toFile(Path.of(file));
    }
  }

  private <T> T read(Supplier<T> typed) throws CommandFailure {
    try {
      return typed.get();
    } catch (ConfigException wrong) {
      throw failure(wrong);
    } catch (IllegalArgumentException wrong) {
      throw new CommandFailure(
          ExitCode.USAGE, "configuration: " + wrong.getMessage(), "oncefs config print", wrong);
    }
  }

  /**
   * A client of that cluster; the caller closes it. The client library looks for its settings in
   * the system's properties, so what was set for it stands there meanwhile.
   *
   * @param stalled hears why the client waits for long; must not block
   */
  public OnceFs connect(Consumer<String> stalled) throws CommandFailure {
    String masters = masters();
    ClientEvents events =
        new ClientEvents() {
          @Override
          public void stalled(String problem) {
            stalled.accept(problem);
          }
        };
    Map<String, String> changed = changedForClients();
    changed.forEach(System::setProperty);
    ConfigFactory.invalidateCaches();
    try {
      return read(() -> OnceFs.builder(masters).events(events).connect());
    } finally {
      changed.keySet().forEach(System::clearProperty);
      ConfigFactory.invalidateCaches();
    }
  }

  private Map<String, String> changedForClients() {
    Config reference = ConfigFactory.defaultReference();
    Map<String, String> changed = new HashMap<>();
    Validated.leaves(config)
        .forEach(
            (key, value) -> {
              if (key.startsWith(ClientRules.PREFIX) && !value.equals(reference.getValue(key))) {
                changed.put(key, value.unwrapped().toString());
              }
            });
    return changed;
  }

  /** Every key with its value and where that came from; secrets are shown as stars. */
  public List<Value> values() {
    List<Value> values = new ArrayList<>();
    for (Map.Entry<String, ConfigValue> each : Validated.leaves(config).entrySet()) {
      String value =
          Finding.isSecret(each.getKey())
              ? "***"
              : each.getValue().render(ConfigRenderOptions.concise());
      values.add(new Value(each.getKey(), value, each.getValue().origin().description()));
    }
    return values;
  }

  /** What is known of one key: the words of its {@code reference.conf} above all. */
  public Map<String, String> explain(String key) throws CommandFailure {
    Config reference = ConfigFactory.defaultReferenceUnresolved();
    KnownKeys.of(reference).check(key, "given as an argument");
    ConfigValue standard = Validated.leaves(reference).get(key);
    Map<String, String> parts = new LinkedHashMap<>();
    for (Value each : values()) {
      if (each.key().equals(key) && standard != null) {
        String meaning =
            String.join(
                " ", standard.origin().comments().stream().map(line -> line.strip()).toList());
        parts.put("key", key);
        parts.put("meaning", meaning);
        parts.put("value", each.value());
        parts.put("origin", each.origin());
        parts.put("default", standard.render(ConfigRenderOptions.concise()));
        parts.put("variable", KnownKeys.variable(key));
      }
    }
    return parts;
  }

  /** The same as text, one key a line. */
  public String render() {
    StringBuilder text = new StringBuilder();
    for (Value each : values()) {
      text.append(each.key())
          .append(" = ")
          .append(each.value())
          .append("  # ")
          .append(each.origin());
      text.append('\n');
    }
    return text.toString();
  }

  private String text(String key) throws CommandFailure {
    return read(() -> config.getString(key));
  }

  static CommandFailure failure(ConfigException wrong) {
    return new CommandFailure(ExitCode.USAGE, "configuration: " + wrong.getMessage(), null, wrong);
  }
}
