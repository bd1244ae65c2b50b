package io.oncefs.client;

import com.typesafe.config.Config;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.SessionEvents;
import io.oncefs.client.session.context.ChunkTokens;
import io.oncefs.client.session.context.FileHandles;
import io.oncefs.client.session.master.FloorCheck;
import io.oncefs.common.config.MasterList;
import io.oncefs.common.config.TlsSettings;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.wire.Network;
import io.oncefs.wire.client.GrpcChunkCalls;
import io.oncefs.wire.client.GrpcMasterCalls;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Configures and creates a {@link OnceFs} client. A setting that is not made here comes from the
 * keys under {@code oncefs.client}: the map of settings first, then system properties, then {@code
 * application.conf}, then the defaults. A builder is not thread-safe.
 */
public final class OnceFsBuilder {
  private final List<String> masters;
  private ClientConfig config;
  private TlsSettings tls;
  private @Nullable Supplier<String> tokenSupplier;
  private ClientEvents events = ClientEvents.NONE;

  OnceFsBuilder(String masters, Map<String, String> settings) {
    Config sources = ClientConfig.sources(Objects.requireNonNull(settings, "settings"));
    this.config = ClientConfig.load(sources);
    this.tls = ClientConfig.loadTls(sources);
    this.masters =
        MasterList.parse(Objects.requireNonNull(masters, "masters")).stream()
            .map(MasterList::withPort)
            .toList();
  }

  /**
   * Sets the deadline of each request other than an append, including its retries. For a long read
   * or listing it applies to each piece. The default is 30 seconds.
   *
   * @throws IllegalArgumentException if the timeout is not positive or exceeds 10 minutes
   */
  public OnceFsBuilder requestTimeout(Duration timeout) {
    config = config.withRequestTimeout(timeout);
    return this;
  }

  /**
   * Sets the rack or zone of this client, named as the chunkservers name theirs. It then reads from
   * a replica in that rack first, and the primaries of its new chunks are there. The default is
   * {@code oncefs.client.rack}, and an empty name means no preference.
   *
   * @throws IllegalArgumentException if the name has more than 255 bytes
   */
  public OnceFsBuilder rack(String rack) {
    config = config.withSession(config.session().withRack(Objects.requireNonNull(rack, "rack")));
    return this;
  }

  /**
   * Sets the default for {@link AppenderBuilder#deliveryTimeout}. It also applies to {@link
   * OnceFs#append}.
   */
  public OnceFsBuilder deliveryTimeout(Duration timeout) {
    config = config.withAppender(config.appender().withDeliveryTimeout(timeout));
    return this;
  }

  /**
   * Sets the default for {@link AppenderBuilder#maxUnacked}. It also applies to {@link
   * OnceFs#append}.
   */
  public OnceFsBuilder maxUnacked(long bytes) {
    config = config.withAppender(config.appender().withMaxUnacked(bytes));
    return this;
  }

  /**
   * Sets the default for {@link AppenderBuilder#maxBlock}. It also applies to {@link
   * OnceFs#append}.
   */
  public OnceFsBuilder maxBlock(Duration duration) {
    config = config.withAppender(config.appender().withMaxBlock(duration));
    return this;
  }

  /**
   * Connects with TLS. The directory holds the cluster's {@code ca.crt}, and either {@code tls.crt}
   * and {@code tls.key} or a file named {@code token}. Changed files are reloaded. The default is
   * {@code oncefs.tls.dir}.
   */
  public OnceFsBuilder tls(Path directory) {
    tls = tls.withDirectory(Objects.requireNonNull(directory, "directory"));
    return this;
  }

  /**
   * Presents a bearer token instead of a certificate: one from {@link OnceFs#issueToken}, or a JWT.
   * It needs {@link #tls}. The default is {@code oncefs.token}.
   */
  public OnceFsBuilder token(String token) {
    tls = tls.withToken(Objects.requireNonNull(token, "token"));
    tokenSupplier = null;
    return this;
  }

  /**
   * Presents a bearer token like {@link #token}, but asks for it whenever the client connects. The
   * masters close a connection when its token ends, so open appenders and readers continue with the
   * next token. All tokens must be of the same user.
   *
   * @param supplier is called on the client's threads, and must not block or throw
   */
  public OnceFsBuilder tokenSupplier(Supplier<String> supplier) {
    tokenSupplier = Objects.requireNonNull(supplier, "supplier");
    return this;
  }

  /** Sets the listener for client events. The default is {@link ClientEvents#NONE}. */
  public OnceFsBuilder events(ClientEvents listener) {
    this.events = Objects.requireNonNull(listener, "listener");
    return this;
  }

  /**
   * Creates the client, which the caller must close. No server is contacted yet, so an unreachable
   * cluster is reported by the first operation.
   *
   * @throws IllegalArgumentException if the certificates or the token cannot be used
   */
  public OnceFs connect() {
    ClientFaultHandler faultHandler = new ClientFaultHandler();
    RealHost host = RealHost.suspendProof(faultHandler);
    Network network = Network.open(host, credentials());
    boolean secure = network.credentials().connectsWithTls();
    ChunkTokens tokens = new ChunkTokens(host.clock());
    GrpcChunkCalls chunkCalls =
        secure ? new GrpcChunkCalls(network, tokens::tokenFor) : new GrpcChunkCalls(network);
    FileHandles handles = new FileHandles();
    GrpcMasterCalls masterCalls =
        new GrpcMasterCalls(
            network,
            (request, granted) -> {
              tokens.onGrant(request, granted);
              handles.onGrant(granted);
            },
            handles::handlesFor);
    FloorCheck masterTransport =
        new FloorCheck(secure ? handles.repeatingWithHandle(masterCalls) : masterCalls);
    ChunkCalls chunkTransport = secure ? tokens.renewingOnRejection(chunkCalls) : chunkCalls;
    SessionEvents sessionEvents = new SessionEventAdapter(events);
    ClusterSession session =
        new ClusterSession(
            host, chunkTransport, masterTransport, masters, config.session(), sessionEvents);
    session.use(tokens);
    masterCalls.onOtherCluster(() -> {
      masterTransport.reset();
      session.forgetIds();
    });
    faultHandler.attach(session);
    return new OnceFs(host, session, config, List.of(chunkCalls, masterCalls, network));
  }

  private Credentials credentials() {
    try {
      return tokenSupplier == null
          ? Credentials.forClient(tls)
          : Credentials.forClient(tls, tokenSupplier);
    } catch (IOException unusable) {
      throw new IllegalArgumentException(Credentials.explain(unusable), unusable);
    }
  }
}
