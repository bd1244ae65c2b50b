package io.oncefs.ops.gateway;

import com.codahale.metrics.MetricRegistry;
import io.oncefs.client.ClientClosed;
import io.oncefs.client.Interrupted;
import io.oncefs.client.OnceFsException;
import io.oncefs.common.RefusedBatches;
import io.oncefs.common.UserLoad;
import io.oncefs.common.config.MasterList;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.ops.gateway.protocol.GatewayServer;
import io.oncefs.ops.gateway.protocol.S3Servlet;
import io.oncefs.ops.gateway.store.Appends;
import io.oncefs.ops.gateway.stream.http.StreamHandler;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.http.AdminServer;
import io.oncefs.ops.http.BuildVersion;
import io.oncefs.ops.http.health.SecurityStatus;
import io.oncefs.ops.http.pages.AdminPages;
import io.oncefs.ops.http.view.ReadinessCheck;
import io.oncefs.ops.s3.Gateway;
import io.oncefs.ops.s3.GatewaySettings;
import io.oncefs.protocol.CallContext.Role;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.runtime.Host;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.runtime.real.Threads;
import io.oncefs.wire.security.Authenticator;
import io.oncefs.wire.security.Credentials;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A gateway with its ports for S3, streams and admin HTTP, and its background work. */
final class RunningGateway implements Gateway {
  private static final Logger LOG = LoggerFactory.getLogger(RunningGateway.class);
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration STREAMS_INTERVAL = Duration.ofSeconds(5);
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(3);
  private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(10);
  private static final Duration SILENCE_MAX = Duration.ofSeconds(10);
  private static final Duration EXPIRY_INTERVAL_MAX = Duration.ofHours(1);

  private final GatewaySettings settings;
  private final String configuration;
  private final Host host = new RealHost(new HaltOnFault());
  private final long started = host.clock().nanos();
  private final MetricRegistry metrics = new MetricRegistry();
  private final Authenticator authenticator;
  private final boolean loopback;
  private final ClusterClients clients;
  private final Appends appends;
  private final LifecycleScan lifecycle;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private volatile long answeredNanos = started - SILENCE_MAX.toNanos();
  private volatile Supplier<Stream<UserLoad>> loads = Stream::empty;
  private volatile String problem = "the masters do not answer";

  RunningGateway(GatewaySettings settings, String configuration) throws IOException {
    this.settings = settings;
    this.configuration = configuration;
    this.loopback = InetAddress.getByName(settings.bind()).isLoopbackAddress();
    Credentials credentials = credentials(settings);
    this.authenticator = new Authenticator(credentials);
    this.clients =
        new ClusterClients(
            settings.masters(),
            settings.rack(),
            credentials.connectsWithTls() ? identity(settings) : null,
            credentials.requiresTls(),
            loopback,
            host.clock());
    opened.push(clients);
    this.appends = new Appends(host.entropy(), metrics.counter("gateway.duplicate-appends"));
    this.lifecycle =
        new LifecycleScan(clients, settings.root(), metrics.counter("gateway.expired-objects"));
  }

  private static Credentials credentials(GatewaySettings settings) {
    try {
      return Credentials.forServer(settings.tls(), Role.GATEWAY);
    } catch (IOException unusable) {
      throw new IllegalArgumentException(Credentials.explain(unusable), unusable);
    }
  }

  /** A host's directory has an identity for each role. */
  private static Path identity(GatewaySettings settings) {
    Path top = Objects.requireNonNull(settings.tls().directory());
    return Files.isDirectory(top.resolve("gateway")) ? top.resolve("gateway") : top;
  }

  void listen(AdminGuard guard, int liveReadersMax) throws IOException {
    if (!loopback && clients.keys().list().isEmpty()) {
      throw new IllegalArgumentException(
          "a gateway listens only on loopback until the cluster has an access key; create one with"
              + " `oncefs access-key create USER`");
    }
    S3Servlet servlet =
        new S3Servlet(
            settings.root(),
            clients,
            appends,
            clients.rules(),
            host.clock(),
            metrics,
            authenticator.audit());
    opened.push(
        GatewayServer.start(
            settings.bind(),
            settings.address().port(),
            authenticator.credentials(),
            GatewayServer.s3(servlet)));
    StreamHandler streams =
        new StreamHandler(
            settings,
            liveReadersMax,
            clients,
            clients.expiringStreams(),
            host,
            metrics,
            authenticator.audit());
    opened.push(
        GatewayServer.start(
            settings.bind(),
            GatewaySettings.streamsOf(settings.address()).port(),
            authenticator.credentials(),
            new GatewayServer.Service(
                "streams", streams, StreamHandler::refuse, StreamHandler.CONNECTIONS_MAX)));
    opened.push(streams::endLiveReads);
    loads = () -> Stream.concat(servlet.loads(), streams.loads());
    opened.push(
        AdminServer.start(
            settings.bind(),
            GatewaySettings.httpOf(settings.address()).port(),
            AdminPages.of(this),
            AdminPages.actions(this),
            guard.answeringTo(List.of(settings.address().toString())),
            authenticator));
    SecurityStatus.publish(this, host.clock());
    repeat("gateway-certificates", TICK, () -> authenticator.credentials().reload());
    repeat("gateway-probe", TICK, this::probe);
    ChunkInspector masters =
        ChunkInspector.connect(MasterList.parse(settings.masters()), authenticator.credentials());
    opened.push(masters);
    repeat(
        "gateway-heartbeat", HEARTBEAT_INTERVAL, () -> announce(masters, streams.refusedBatches()));
    repeat("gateway-streams", STREAMS_INTERVAL, streams::maintain);
    repeat("gateway-stream-expiry", SWEEP_INTERVAL, () -> sweep(streams));
    repeat(
        "gateway-expiry",
        Collections.min(List.of(EXPIRY_INTERVAL_MAX, settings.uploadExpiry())),
        this::expireUploads);
    repeat("gateway-lifecycle", EXPIRY_INTERVAL_MAX, this::applyLifecycleRules);
    LOG.info(
        "serving {} as buckets on {}, and as streams on {}",
        settings.root(),
        endpoint(),
        streamsEndpoint());
  }

  private void repeat(String name, Duration interval, Runnable task) {
    Thread thread =
        Threads.start(
            name,
            () -> {
              try {
                while (true) {
                  task.run();
                  Threads.pause(interval);
                }
              } catch (InterruptedException closed) {
                // The gateway is stopping.
              }
            });
    opened.push(thread::interrupt);
  }

  private void probe() {
    appends.closeIdle();
    clients.closeIdle();
    try {
      clients.keys().checkReadable();
      answeredNanos = host.clock().nanos();
      problem = "the masters do not answer";
    } catch (OnceFsException failed) {
      problem = String.valueOf(failed.getMessage());
    }
  }

  private void announce(ChunkInspector masters, List<RefusedBatches> refused) {
    try {
      masters.announce(
          new MasterRequest.GatewayHeartbeat(address(), BuildVersion.current(), loads(), refused));
    } catch (ChunkInspector.Failed failed) {
      LOG.debug("the leader has not taken the heartbeat: {}", failed.getMessage());
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public List<UserLoad> loads() {
    return UserLoad.sum(loads.get());
  }

  private void expireUploads() {
    try {
      clients.expireUploads(host.clock().wallMillis() - settings.uploadExpiry().toMillis());
    } catch (Interrupted | ClientClosed stopping) {
      // Another gateway, or this one after a restart, will remove the uploads.
    } catch (OnceFsException | IllegalArgumentException failed) {
      LOG.warn("cannot remove expired uploads: {}", failed.getMessage());
    }
  }

  private static void sweep(StreamHandler streams) {
    try {
      streams.sweep();
    } catch (Interrupted | ClientClosed stopping) {
      // Another gateway, or this one after a restart, will delete the streams.
    } catch (OnceFsException | IllegalArgumentException failed) {
      LOG.warn("cannot delete expired streams: {}", failed.getMessage());
    }
  }

  private void applyLifecycleRules() {
    try {
      lifecycle.run(host.clock().wallMillis());
    } catch (Interrupted | ClientClosed stopping) {
      // Another gateway, or this one after a restart, will apply the rules.
    } catch (OnceFsException | IllegalArgumentException failed) {
      LOG.warn("cannot apply the lifecycle rules: {}", failed.getMessage());
    }
  }

  @Override
  public String endpoint() {
    return scheme() + address();
  }

  @Override
  public String streamsEndpoint() {
    return scheme() + GatewaySettings.streamsOf(settings.address());
  }

  private String scheme() {
    return authenticator.credentials().connectsWithTls() ? "https://" : "http://";
  }

  @Override
  public String kind() {
    return "gateway";
  }

  @Override
  public String id() {
    return address();
  }

  /** A gateway stores nothing, so it belongs to whichever cluster its masters serve. */
  @Override
  public String clusterId() {
    return "";
  }

  @Override
  public String address() {
    return settings.address().toString();
  }

  @Override
  public String httpAddress() {
    return GatewaySettings.httpOf(settings.address()).toString();
  }

  @Override
  public long uptimeMillis() {
    return TimeUnit.NANOSECONDS.toMillis(host.clock().nanos() - started);
  }

  @Override
  public List<ReadinessCheck> readiness() {
    boolean answered = host.clock().nanos() - answeredNanos < SILENCE_MAX.toNanos();
    return List.of(
        new ReadinessCheck(
            "masters", answered, answered ? "the access keys can be read" : problem));
  }

  @Override
  public MetricRegistry metrics() {
    return metrics;
  }

  @Override
  public String configuration() {
    return configuration;
  }

  @Override
  public Authenticator authenticator() {
    return authenticator;
  }

  @Override
  public void close() {
    while (!opened.isEmpty()) {
      try {
        opened.pop().close();
      } catch (Exception failed) {
        LOG.warn("a part of the gateway did not close", failed);
      }
    }
  }
}
