package io.oncefs.master;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.oncefs.common.DescriptorBudget;
import io.oncefs.common.UserLoad;
import io.oncefs.master.archive.ArchiveSettings;
import io.oncefs.master.archive.ArchiveStatus;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.core.MasterState;
import io.oncefs.master.core.salvage.SalvagedFile;
import io.oncefs.master.log.CommandLog;
import io.oncefs.master.log.LogAdmin;
import io.oncefs.master.log.LogStatus;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.model.LoggedDecision;
import io.oncefs.master.model.ShortFeed;
import io.oncefs.master.ratis.RatisCommandLog;
import io.oncefs.master.ratis.RatisConfig;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.security.RaftPortSecurity;
import io.oncefs.master.security.SecureMasterService;
import io.oncefs.master.service.LockSummary;
import io.oncefs.master.service.MasterNode;
import io.oncefs.master.service.NodeSettings;
import io.oncefs.master.service.NodeStatus;
import io.oncefs.master.service.UpgradeStatus;
import io.oncefs.master.service.servers.Gateways;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.rocksdb.RocksTables;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.rpc.MasterService;
import io.oncefs.protocol.security.User;
import io.oncefs.runtime.ConnectionLimit;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.FaultHandler;
import io.oncefs.runtime.real.DirectoryLock;
import io.oncefs.runtime.real.RealHost;
import io.oncefs.wire.Network;
import io.oncefs.wire.client.GrpcChunkCalls;
import io.oncefs.wire.client.GrpcMasterCalls;
import io.oncefs.wire.security.Authenticator;
import io.oncefs.wire.security.Credentials;
import io.oncefs.wire.server.BindAddress;
import io.oncefs.wire.server.GrpcLimits;
import io.oncefs.wire.server.GrpcServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a master, with its tables in RocksDB, its log on Ratis, and a gRPC server for requests. */
public final class MasterServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MasterServer.class);

  /** The lock file in the data directory. It names the process that uses the directory. */
  private static final String LOCK = "master.lock";

  private final MasterConfig config;
  private final DirectoryLock lock;
  private final MetricRegistry metrics;
  private final Network network;
  private final TableStore tables;
  private final GrpcMasterCalls masterCalls;
  private final RatisCommandLog log;
  private final GrpcChunkCalls chunkCalls;
  private final EventLoop handoverLoop;
  private final FullDiskHandover handover;
  private final MasterNode node;
  private final RecentDecisions decisions;
  private final @Nullable SecureMasterService secure;
  private final GrpcServer server;

  private MasterServer(
      MasterConfig config,
      DirectoryLock lock,
      MetricRegistry metrics,
      Network network,
      TableStore tables,
      GrpcMasterCalls masterCalls,
      RatisCommandLog log,
      GrpcChunkCalls chunkCalls,
      EventLoop handoverLoop,
      FullDiskHandover handover,
      MasterNode node,
      RecentDecisions decisions,
      @Nullable SecureMasterService secure,
      GrpcServer server) {
    this.config = config;
    this.lock = lock;
    this.metrics = metrics;
    this.network = network;
    this.tables = tables;
    this.masterCalls = masterCalls;
    this.log = log;
    this.chunkCalls = chunkCalls;
    this.handoverLoop = handoverLoop;
    this.handover = handover;
    this.node = node;
    this.decisions = decisions;
    this.secure = secure;
    this.server = server;
  }

  /**
   * Starts a master on a formatted directory.
   *
   * @throws IOException if the directory is refused or in use, or a port is in use; the message
   *     names the command that fixes it
   */
  public static MasterServer start(MasterConfig config, FaultHandler faults) throws IOException {
    return start(config, null, faults);
  }

  /**
   * Like {@link #start(MasterConfig, FaultHandler)}, for a master that may have an archive.
   *
   * @param archive null if it has none. The caller closes its store.
   */
  public static MasterServer start(
      MasterConfig config, @Nullable ArchiveSettings archive, FaultHandler faults)
      throws IOException {
    Credentials credentials =
        Credentials.forServer(config.security().tls(), CallContext.Role.MASTER);
    MasterStorage storage = MasterStorage.open(config.directory(), config.quorum(), config.self());
    DirectoryLock lock = DirectoryLock.take(config.directory(), LOCK);
    RealHost host = new RealHost(faults);
    MetricRegistry metrics = new MetricRegistry();
    CloseOnFailure opened = new CloseOnFailure();
    opened.add(lock);
    try {
      storage.requireRoom();
      Network network = opened.add(Network.openForServer(host, credentials));
      TableStore tables = opened.add(RocksTables.open(storage.tables(), config.memory()));
      RecentDecisions decisions = new RecentDecisions();
      MasterState state = new MasterState(tables, decisions::add);
      RatisConfig raft =
          RatisConfig.standard(config.quorum(), storage.self())
              .withBindHost(config.bindHost())
              .withTiming(config.timing())
              .withSnapshots(config.snapshots())
              .withTls(
                  credentials.isEnabled() ? new RaftPortSecurity(network.authenticator()) : null);
      GrpcMasterCalls masterCalls = opened.add(new GrpcMasterCalls(network));
      MasterPeerCalls peerCalls =
          new MasterPeerCalls(config.cluster(), masterCalls, config.timing().electionMin());
      DescriptorBudget budget = DescriptorBudget.ofProcess();
      ConnectionLimit raftLimit =
          new ConnectionLimit(
              "Raft connections",
              budget.raftConnections(),
              host.clock(),
              refusals(metrics, "raft")::inc);
      RatisCommandLog log =
          opened.add(
              RatisCommandLog.start(
                  raft, storage, tables, state::apply, peerCalls, raftLimit, host));
      GrpcChunkCalls chunkCalls = opened.add(new GrpcChunkCalls(network));
      NodeSettings settings = settings(config, storage.self().id(), log);
      MasterNode node =
          opened.add(
              new MasterNode(
                  settings,
                  host,
                  chunkCalls,
                  masterCalls,
                  log,
                  tables,
                  new MasterMetrics(metrics),
                  archive));
      node.start();
      SecureMasterService secure = null;
      if (credentials.isEnabled()) {
        secure =
            opened.add(
                new SecureMasterService(
                    node,
                    config.security(),
                    network.authenticator(),
                    tables,
                    log::isReadyLeader,
                    () -> new MasterReply.NotLeader(settings.addressOfOther(log.status().leader())),
                    host));
        secure.start();
      }
      EventLoop handoverLoop = opened.add(host.newLoop("handover"));
      FullDiskHandover handover =
          new FullDiskHandover(
              handoverLoop,
              log,
              log,
              log::permitsElection,
              masterCalls,
              new MasterAddresses(log)::address);
      handover.start();
      BindAddress bind = new BindAddress(config.bindHost(), config.port(), "oncefs.master.address");
      GrpcLimits limits = GrpcLimits.of(budget, host.clock(), refusals(metrics, "grpc")::inc);
      metrics.gauge("master.client-connections", () -> (Gauge<Integer>) limits.clients()::open);
      metrics.gauge("master.client-connections-max", () -> (Gauge<Integer>) limits.clients()::max);
      GrpcServer server =
          opened.add(
              GrpcServer.forMaster(
                  network, bind, secure == null ? node : secure, config.cluster(), limits));
      return new MasterServer(
          config,
          lock,
          metrics,
          network,
          tables,
          masterCalls,
          log,
          chunkCalls,
          handoverLoop,
          handover,
          node,
          decisions,
          secure,
          server);
    } catch (IOException | RuntimeException failed) {
      opened.closeAll(failed);
      throw failed;
    }
  }

  private static Counter refusals(MetricRegistry metrics, String port) {
    return metrics.counter("master.connections-refused{port=" + port + "}");
  }

  private static NodeSettings settings(MasterConfig config, NodeId self, CommandLog log) {
    return new NodeSettings(
        self,
        config.cluster(),
        new MasterAddresses(log)::address,
        config.version(),
        config.defaults(),
        config.leaseMillis(),
        config.heartbeatMillis(),
        config.votes(),
        config.maintenance(),
        NodeSettings.QUEUED_CHANGES_MAX,
        config.rack());
  }

  public MasterConfig config() {
    return config;
  }

  /** Returns this master's id in the Raft group. */
  public String id() {
    return log.status().node().value();
  }

  public MetricRegistry metrics() {
    return metrics;
  }

  /**
   * Returns the service for requests that do not arrive on the gRPC port. Its replies may be
   * wrapped in a grant.
   */
  public MasterService service() {
    return secure == null ? node : secure;
  }

  /** Identifies the callers of this master, also for its admin HTTP. */
  public Authenticator authenticator() {
    return network.authenticator();
  }

  private void closeSecurity() {
    if (secure != null) {
      secure.close();
    }
  }

  public LogStatus log() {
    return log.status();
  }

  /** Returns the last seals and transaction decisions that it has applied, newest first. */
  public List<LoggedDecision> decisions() {
    return decisions.list();
  }

  /** Returns a page of the undecided transactions, as far as it has applied the log. */
  public MasterReply.Transactions undecidedTransactions(long startAfter) {
    return node.undecidedTransactions(startAfter);
  }

  public ArchiveStatus archiveStatus() {
    return node.archiveStatus();
  }

  /** See {@link MasterNode#retentionUserOrOwner}. */
  public @Nullable User retentionUserOrOwner(String path) {
    return node.retentionUserOrOwner(path);
  }

  /** See {@link MasterNode#salvagedFiles}. */
  public SalvagedFile.Page salvagedFiles(long after) {
    return node.salvagedFiles(after);
  }

  public LockSummary locks() {
    return node.locks();
  }

  public List<ShortFeed> shortFeeds() {
    return node.shortFeeds();
  }

  /** See {@link MasterNode#upgradeStatus}. */
  public UpgradeStatus upgradeStatus() {
    return node.upgradeStatus();
  }

  /** See {@link MasterNode#endSalvage}. */
  public CompletableFuture<Boolean> endSalvage() {
    return node.endSalvage();
  }

  public LogAdmin logAdmin() {
    return log;
  }

  /**
   * Returns the status of the node and its cluster, which is about a second old. Does not block.
   */
  public NodeStatus status() {
    return node.status();
  }

  public List<UserLoad> loads() {
    return node.loads();
  }

  public List<Gateways.Gateway> gateways() {
    return node.gateways();
  }

  /** See {@link MasterNode#masterRacks}. */
  public Map<NodeId, String> masterRacks() {
    return node.masterRacks();
  }

  /**
   * Transfers leadership if this master leads, so that clients do not wait for an election. Call it
   * before {@link #close} when the other masters keep running. Takes at most one second.
   */
  public void handOver() {
    handover.transferBeforeShutdown();
  }

  /** Stops accepting requests, finishes those in progress, and closes all resources in order. */
  @Override
  public void close() {
    server.close();
    handoverLoop.close();
    closeSecurity();
    node.close();
    log.close();
    closeResources();
  }

  /** Stops as a crash would, without notifying the other masters or flushing anything. */
  public void kill() {
    handoverLoop.close();
    closeSecurity();
    node.close();
    server.kill();
    log.kill();
    closeResources();
  }

  private void closeResources() {
    chunkCalls.close();
    masterCalls.close();
    tables.close();
    network.close();
    try {
      lock.close();
    } catch (IOException failed) {
      LOG.warn(
          "cannot release the lock on {}; it is held until this process exits",
          config.directory(),
          failed);
    }
  }
}
