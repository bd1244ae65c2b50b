package io.oncefs.ops.daemon;

import com.codahale.metrics.MetricRegistry;
import io.oncefs.common.UserLoad;
import io.oncefs.master.MasterConfig;
import io.oncefs.master.MasterServer;
import io.oncefs.master.archive.ArchiveSettings;
import io.oncefs.master.archive.ArchiveStatus;
import io.oncefs.master.core.salvage.SalvagedFile;
import io.oncefs.master.core.transactions.TransactionSummary;
import io.oncefs.master.leader.salvage.SalvageStatus;
import io.oncefs.master.log.LogAdmin;
import io.oncefs.master.log.LogStatus;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.model.LoggedDecision;
import io.oncefs.master.model.ShortFeed;
import io.oncefs.master.service.LockSummary;
import io.oncefs.master.service.UpgradeStatus;
import io.oncefs.master.service.servers.Gateways;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.AdminGuard;
import io.oncefs.ops.http.AdminServer;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.ops.http.Page;
import io.oncefs.ops.http.health.SecurityStatus;
import io.oncefs.ops.http.pages.AdminPages;
import io.oncefs.ops.http.view.ChunksSummary;
import io.oncefs.ops.http.view.MasterView;
import io.oncefs.ops.http.view.RaftChecks;
import io.oncefs.ops.http.view.ReadinessCheck;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.cluster.ServerInfo;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.security.User;
import io.oncefs.protocol.tier.ErasureCode;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.FaultHandler;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.wire.security.Authenticator;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A master with its admin HTTP. */
public final class RunningMaster implements MasterView, AutoCloseable {
  private final MasterServer server;
  private final String configuration;
  private final Supplier<List<String>> masters;
  private final Clock clock;
  private final long started;
  private final AdminServer http;

  private RunningMaster(
      MasterServer server,
      String configuration,
      Supplier<List<String>> masters,
      AdminGuard guard,
      Function<MasterView, Map<String, Page>> morePages,
      Clock clock)
      throws IOException {
    this.server = server;
    this.configuration = configuration;
    this.masters = masters;
    this.clock = clock;
    this.started = clock.nanos();
    Map<String, Page> pages = new HashMap<>(AdminPages.of(this));
    pages.putAll(morePages.apply(this));
    this.http =
        AdminServer.start(
            server.config().bindHost(),
            Quorum.port(httpAddress()),
            pages,
            AdminPages.actions(this),
            guard.answeringTo(List.of(address())),
            server.authenticator());
    SecurityStatus.publish(this, clock);
  }

  /**
   * Starts a master and its admin HTTP server.
   *
   * @param archive null if the cluster has none
   * @param configuration as it is shown on {@code /config}
   * @param masters returns {@code oncefs.masters} as it is configured now
   * @param guard authorizes admin changes
   * @param morePages creates the pages that modules above this one add
   */
  public static RunningMaster start(
      MasterConfig config,
      @Nullable ArchiveSettings archive,
      String configuration,
      Supplier<List<String>> masters,
      AdminGuard guard,
      Function<MasterView, Map<String, Page>> morePages,
      FaultHandler faults)
      throws IOException {
    MasterServer server = MasterServer.start(config, archive, faults);
    try {
      return new RunningMaster(
          server, configuration, masters, guard, morePages, new RealHost(faults).clock());
    } catch (IOException | RuntimeException failed) {
      server.close();
      throw failed;
    }
  }

  @Override
  public String kind() {
    return "master";
  }

  @Override
  public String id() {
    return server.id();
  }

  @Override
  public String clusterId() {
    return server.config().cluster().toString();
  }

  @Override
  public String address() {
    return server.config().address();
  }

  @Override
  public String httpAddress() {
    return MasterPorts.http(address());
  }

  @Override
  public long uptimeMillis() {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - started);
  }

  @Override
  public List<ReadinessCheck> readiness() {
    return RaftChecks.of(server.log());
  }

  @Override
  public MetricRegistry metrics() {
    return server.metrics();
  }

  @Override
  public String configuration() {
    return configuration;
  }

  @Override
  public LogStatus log() {
    return server.log();
  }

  @Override
  public LogAdmin logAdmin() {
    return server.logAdmin();
  }

  @Override
  public List<ServerInfo> servers() {
    return server.status().servers();
  }

  @Override
  public ChunksSummary chunks() {
    var status = server.status();
    var counts = status.counts();
    var repair = status.repair();
    return new ChunksSummary(
        1,
        status.log().leaderReady(),
        status.counted(),
        counts.chunksEver(),
        counts.openChunks(),
        status.shortTails(),
        repair.chunks(),
        repair.underGoal(),
        repair.lastCopy(),
        repair.unavailable(),
        repair.sharingRack(),
        repair.needingRacks(),
        repair.damaged(),
        repair.waiting(),
        counts.arrivingCopies(),
        counts.garbageCopies(),
        counts.trashed(),
        counts.balancing(),
        repair.moved(),
        repair.silentStores(),
        minimumReplicas(),
        repair.audited(),
        repair.indexErrors(),
        repair.chunksRead());
  }

  @Override
  public FeatureLevel featureLevel() {
    return server.status().featureLevel();
  }

  @Override
  public TransactionSummary transactions() {
    return server.status().transactions();
  }

  @Override
  public List<MirrorStatus> mirrors() {
    return server.status().mirrors().all();
  }

  @Override
  public LockSummary locks() {
    return server.locks();
  }

  @Override
  public List<ShortFeed> shortFeeds() {
    return server.shortFeeds();
  }

  @Override
  public UpgradeStatus upgrade() {
    return server.upgradeStatus();
  }

  @Override
  public ArchiveStatus archive() {
    return server.archiveStatus();
  }

  @Override
  public SalvageStatus salvage() {
    return server.status().salvage();
  }

  @Override
  public SalvagedFile.Page salvagedFiles(long after) {
    return server.salvagedFiles(after);
  }

  @Override
  public CompletableFuture<Boolean> endSalvage() {
    return server.endSalvage();
  }

  @Override
  public MasterReply.Tiers tiers() {
    return server.status().tiers();
  }

  @Override
  public MasterReply.Transactions undecidedTransactions(long startAfter) {
    return server.undecidedTransactions(startAfter);
  }

  @Override
  public List<LoggedDecision> decisions() {
    return server.decisions();
  }

  @Override
  public List<String> configuredMasters() {
    return masters.get();
  }

  @Override
  public int minimumReplicas() {
    return server.config().defaults().minimumReplicas();
  }

  @Override
  public long chunkBytes() {
    return server.config().defaults().chunkBytes();
  }

  @Override
  public String httpAddressOf(NodeId peer) {
    return server.log().peers().stream()
        .filter(each -> each.id().equals(peer))
        .findFirst()
        .map(each -> MasterPorts.httpOfRaft(each.address()))
        .orElse("");
  }

  @Override
  public Authenticator authenticator() {
    return server.authenticator();
  }

  @Override
  public AdminClient adminClient() {
    return new AdminClient(server.authenticator().credentials());
  }

  @Override
  public void handle(CallContext caller, MasterRequest request, Consumer<MasterReply> answer) {
    server.service().handle(caller, request, answer);
  }

  /**
   * Transfers leadership before a shutdown, if this master is the leader. Waits at most a second.
   */
  public void handOver() {
    server.handOver();
  }

  /** Stops the master abruptly, without transferring leadership or flushing. */
  public void kill() {
    http.close();
    server.kill();
  }

  @Override
  public void close() {
    http.close();
    server.close();
  }

  @Override
  public @Nullable User retentionUserOrOwner(String path) {
    return server.retentionUserOrOwner(path);
  }

  @Override
  public List<UserLoad> loads() {
    return server.loads();
  }

  @Override
  public List<Gateways.Gateway> gateways() {
    return server.gateways();
  }

  @Override
  public Map<NodeId, String> masterRacks() {
    return server.masterRacks();
  }

  @Override
  public int replication() {
    return server.config().defaults().replication();
  }

  @Override
  public long degradedStripes(ErasureCode code) {
    var status = server.status();
    return status.counted() ? status.repair().degradedStripes().getOrDefault(code, 0L) : -1;
  }
}
