package io.oncefs.chunk;

import com.typesafe.config.Config;
import io.oncefs.chunk.core.context.CoreSettings;
import io.oncefs.chunk.core.context.WriterTableLimits;
import io.oncefs.chunk.engine.EngineSettings;
import io.oncefs.chunk.maintenance.CopySettings;
import io.oncefs.chunk.maintenance.ScrubSettings;
import io.oncefs.chunk.store.StoreSettings;
import io.oncefs.chunk.tier.TierSettings;
import io.oncefs.common.Checks;
import io.oncefs.common.HostPort;
import io.oncefs.common.config.MasterList;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.common.config.VoteTimeouts;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * The configuration of a chunkserver process.
 *
 * @param bindHost the local address that its ports are bound to
 * @param directory the store's directory
 */
public record ChunkConfig(
    NodeSettings node,
    String bindHost,
    Path directory,
    StoreKind storeKind,
    StoreSettings store,
    TlsSettings tls) {
  private static final int HTTP_PORT_ABOVE = 2;

  /**
   * Reads {@code oncefs.*}.
   *
   * @throws IllegalArgumentException or a {@code ConfigException}, naming the key and the problem
   */
  public static ChunkConfig of(Config root) {
    Config config = root.getConfig("oncefs.chunkserver");
    String bind = config.getString("bind");
    String http = config.getString("http");
    HostPort address =
        advertised(root, "oncefs.chunkserver.address", http.isEmpty() ? HTTP_PORT_ABOVE + 1 : 1);
    HostPort httpAddress =
        http.isEmpty()
            ? address.above(HTTP_PORT_ABOVE)
            : advertised(root, "oncefs.chunkserver.http", 1);
    NodeSettings node =
        new NodeSettings(
            masters(root),
            address.toString(),
            httpAddress.toString(),
            config.getString("rack"),
            config.getDuration("heartbeat").toNanos(),
            new EngineSettings(
                config.getInt("shards"),
                config.getInt("readers"),
                config.getBytes("queue-bytes"),
                config.getInt("queue-requests")),
            CoreSettings.DEFAULT
                .withVotes(VoteTimeouts.of(root))
                .withPipelineDepth(config.getInt("pipeline"))
                .withTables(
                    WriterTableLimits.DEFAULT.withBytesMax(config.getBytes("writer-table-bytes"))),
            new CopySettings(
                config.getInt("copies"),
                CopySettings.SLOTS,
                config.getBytes("copy-bytes-per-second")),
            new ScrubSettings(
                config.getBytes("scrub-bytes-per-second"),
                config.getDuration("scrub-gap").toNanos()),
            new TierSettings(
                config.getString("tier-credentials"),
                config.getBytes("tier-bytes-per-second"),
                config.getBytes("tier-cache"),
                TierSettings.BLOCK_BYTES));
    return new ChunkConfig(
        node,
        bind.isEmpty()
            ? address.host()
            : parsed("oncefs.chunkserver.bind", bind, HostPort::parseHost),
        Path.of(required(root, "oncefs.chunkserver.dir")),
        storeKind(root),
        new StoreSettings(
            config.getBytes("memory"), config.getBytes("reserve"), config.getBytes("capacity")),
        TlsSettings.of(root));
  }

  /** Reads only the kind of store, which is all that formatting a directory needs. */
  public static StoreKind storeKind(Config root) {
    return new StoreKind(root.getString(StoreKind.NAME_KEY), root.getString(StoreKind.JARS_KEY));
  }

  private static List<String> masters(Config root) {
    String key = "oncefs.masters";
    return parsed(key, required(root, key), MasterList::parse).stream()
        .map(MasterList::withPort)
        .toList();
  }

  private static HostPort advertised(Config root, String key, int ports) {
    return parsed(key, required(root, key), text -> HostPort.parseAdvertised(text, ports));
  }

  private static <T> T parsed(String key, String value, Function<String, T> parser) {
    try {
      return parser.apply(value);
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(key + ": " + malformed.getMessage(), malformed);
    }
  }

  private static String required(Config root, String key) {
    String value = root.getString(key);
    Checks.argument(!value.isEmpty(), "%s is not set; give it with -D%s=... or --config", key, key);
    return value;
  }

  String address() {
    return node.address();
  }

  int port() {
    return HostPort.parse(node.address()).port();
  }

  /** Returns the port of the admin HTTP server. */
  int httpPort() {
    return HostPort.parse(node.httpAddress()).port();
  }
}
