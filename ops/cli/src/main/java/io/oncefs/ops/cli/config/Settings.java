package io.oncefs.ops.cli.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import io.oncefs.chunk.ChunkConfig;
import io.oncefs.chunk.StoreKind;
import io.oncefs.client.ClientEvents;
import io.oncefs.client.OnceFs;
import io.oncefs.common.ClusterId;
import io.oncefs.common.HostPort;
import io.oncefs.common.config.ClientRules;
import io.oncefs.common.config.Finding;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.common.config.Validated;
import io.oncefs.master.MasterConfig;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.config.DaemonSettings;
import io.oncefs.ops.config.FileConfig;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.daemon.DaemonLogging;
import io.oncefs.ops.http.BuildVersion;
import io.oncefs.ops.s3.GatewaySettings;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The effective configuration. */
public final class Settings {
  static final String MASTERS = FileConfig.MASTERS;
  static final String CLUSTER = FileConfig.CLUSTER;

  /** The key that asks for plaintext beyond loopback. */
  public static final String PLAINTEXT = "oncefs.plaintext";

  private final Config config;
  private final List<Finding> findings;
  private final boolean mastersOverruleCluster;
  private @Nullable Credentials credentials;

  /**
   * Wraps the merged configuration.
   *
   * @param mastersOverruleCluster whether the masters come from a source of higher precedence than
   *     the cluster id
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
      boolean isUsed = uses(used, each.key());
      if (each.error() != isUsed) {
        warn.accept(each.message());
      }
      if (!each.error() || !isUsed) {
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

  /** The effective value of one key, and its source. */
  public record Value(String key, String value, String origin) {}

  /** Returns the masters' addresses as host:port, separated by commas. */
  public String masters() throws CommandFailure {
    return text(MASTERS);
  }

  /** Returns the cluster that the masters must belong to, or empty if any is accepted. */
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

  /** Returns whether no source sets the masters' addresses. */
  public boolean mastersAreDefault() {
    return isDefault(config.getValue(MASTERS));
  }

  /** Returns the token that authorizes changes over the admin HTTP port; empty if none is set. */
  public String adminToken() throws CommandFailure {
    return text("oncefs.admin-token");
  }

  /** Returns the further names under which a server's admin port answers. */
  public List<String> adminHosts() throws CommandFailure {
    return Stream.of(text("oncefs.admin-hosts").split("[,\\s]+", -1))
        .filter(each -> !each.isEmpty())
        .toList();
  }

  /** Returns whether servers without certificates may listen beyond loopback. */
  public boolean allowsPlaintext() throws CommandFailure {
    return read(() -> config.getBoolean(PLAINTEXT));
  }

  /**
   * Fails if a server would listen beyond loopback without TLS, and nobody has asked for that.
   *
   * @param kind {@code master}, {@code chunkserver} or {@code gateway}
   * @param address the server's host:port
   */
  public void requireProtection(String kind, String address) throws CommandFailure {
    String bind = text("oncefs." + kind + ".bind");
    String host = bind.isEmpty() ? Quorum.host(address) : HostPort.parseHost(bind);
    if (tls().directory() == null && !allowsPlaintext() && isBeyondLoopback(host)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          String.format(
              Locale.ROOT,
              "the %s would listen on %s without TLS, so everybody who reaches it could read,"
                  + " change and delete everything",
              kind,
              host),
          "set up TLS, see oncefs pki --help; or accept this with `oncefs.plaintext = true` in the"
              + " configuration, or with ONCEFS_PLAINTEXT=true");
    }
  }

  private static boolean isBeyondLoopback(String host) {
    try {
      return !InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException unresolved) {
      return true;
    }
  }

  /**
   * Returns the additional JVM flags of a kind of server.
   *
   * @param kind {@code master}, {@code chunkserver} or {@code gateway}
   */
  public String javaOptions(String kind) throws CommandFailure {
    return text("oncefs." + kind + ".java-options");
  }

  /** Returns the configured certificate or token of clients. */
  public Credentials credentials() throws CommandFailure {
    try {
      if (credentials == null) {
        credentials = Credentials.forClient(tls());
      }
      return credentials;
    } catch (IOException unusable) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "configuration: " + Credentials.explain(unusable),
          "oncefs config explain " + TlsSettings.DIRECTORY,
          unusable);
    }
  }

  /** Fails if the certificates or the token cannot be used. */
  void checkCredentials() throws CommandFailure {
    var _ = credentials();
  }

  private TlsSettings tls() throws CommandFailure {
    return read(() -> TlsSettings.of(config));
  }

  public MasterConfig master() throws CommandFailure {
    return read(() -> MasterConfig.of(config, BuildVersion.current()));
  }

  public ChunkConfig chunkserver() throws CommandFailure {
    return read(() -> ChunkConfig.of(config));
  }

  /** Returns the configured kind of chunk store, and fails if one of its settings is invalid. */
  public StoreKind storeKind() throws CommandFailure {
    for (Finding each : findings) {
      if (each.error() && each.key().startsWith(StoreKind.NAME_KEY)) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "configuration: " + each.message(),
            "oncefs config explain " + each.key());
      }
    }
    return read(() -> ChunkConfig.storeKind(config));
  }

  /** Returns the configuration of each disk of a chunkserver. */
  public List<ChunkConfig> disks() throws CommandFailure {
    return read(daemon()::disks);
  }

  public GatewaySettings gateway() throws CommandFailure {
    return read(() -> GatewaySettings.of(config));
  }

  /** Makes the client settings those of every client that this process creates. */
  public void useClientSettings() {
    changedForClients().forEach(System::setProperty);
    ConfigFactory.invalidateCaches();
  }

  /** Returns the settings of a server's process. */
  public DaemonSettings daemon() {
    return new DaemonSettings(config);
  }

  /** Starts a server's logging, to {@code oncefs.log.file} or else to standard output. */
  public void startLogging() throws CommandFailure {
    DaemonLogging.use(daemon());
    String file = text("oncefs.log.file");
    if (file.isEmpty()) {
      DaemonLogging.toStandardOutput();
    } else if (daemon().tls().directory() != null) {
      DaemonLogging.toFileWithAudit(Path.of(file));
    } else {
      DaemonLogging.toFile(Path.of(file));
    }
  }

  private <T> T read(Supplier<T> typed) throws CommandFailure {
    try {
      return typed.get();
    } catch (ConfigException invalid) {
      throw failure(invalid);
    } catch (IllegalArgumentException invalid) {
      throw new CommandFailure(
          ExitCode.USAGE, "configuration: " + invalid.getMessage(), "oncefs config print", invalid);
    }
  }

  /**
   * Connects a client, which the caller closes.
   *
   * @param stalled receives the reason for a long wait; must not block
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
    Map<String, String> settings = forClients();
    return read(() -> OnceFs.builder(masters, settings).events(events).connect());
  }

  /** Returns the settings of a client, with its certificates and token. */
  public Map<String, String> forClients() throws CommandFailure {
    Map<String, String> settings = changedForClients();
    settings.putAll(tls().toMap());
    return settings;
  }

  /** Returns the keys below {@code oncefs.client} that differ from their defaults. */
  public Map<String, String> changedForClients() {
    Config reference = ConfigFactory.defaultReference();
    Map<String, String> changed = new HashMap<>();
    Validated.leaves(config)
        .forEach((key, value) -> {
          if (key.startsWith(ClientRules.PREFIX) && !value.equals(reference.getValue(key))) {
            changed.put(key, value.unwrapped().toString());
          }
        });
    return changed;
  }

  /** Returns every key with its value and source. Secrets are masked. */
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

  /** Describes one key: its comment in {@code reference.conf}, its value, default and variable. */
  public Map<String, String> explain(String key) throws CommandFailure {
    Config reference = ConfigFactory.defaultReferenceUnresolved();
    KnownKeys.of(reference).check(key, "given as an argument");
    ConfigValue defaultValue = Validated.leaves(reference).get(key);
    Map<String, String> fields = new LinkedHashMap<>();
    for (Value each : values()) {
      if (each.key().equals(key) && defaultValue != null) {
        String meaning =
            String.join(
                " ", defaultValue.origin().comments().stream().map(line -> line.strip()).toList());
        fields.put("key", key);
        fields.put("meaning", meaning);
        fields.put("value", each.value());
        fields.put("origin", each.origin());
        fields.put("default", defaultValue.render(ConfigRenderOptions.concise()));
        fields.put("variable", KnownKeys.variable(key));
      }
    }
    return fields;
  }

  /** Renders {@link #values} as text, one key per line. */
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

  static CommandFailure failure(ConfigException invalid) {
    return new CommandFailure(
        ExitCode.USAGE, "configuration: " + invalid.getMessage(), null, invalid);
  }
}
