package io.oncefs.master.service;

import io.oncefs.common.ChunkId;
import io.oncefs.common.InvariantBroken;
import io.oncefs.common.UserLoad;
import io.oncefs.master.archive.ArchiveSettings;
import io.oncefs.master.archive.ArchiveStatus;
import io.oncefs.master.archive.Archiver;
import io.oncefs.master.context.DeletionHold;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.Counts;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.feed.FeedIndex;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.PausedRetentions;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.salvage.SalvagedFile;
import io.oncefs.master.core.transactions.TransactionIndex;
import io.oncefs.master.core.transactions.TransactionScans;
import io.oncefs.master.core.transactions.TransactionSummary;
import io.oncefs.master.leader.Leader;
import io.oncefs.master.leader.salvage.SalvageStatus;
import io.oncefs.master.log.CommandLog;
import io.oncefs.master.log.LeadershipListener;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.PeerStatus;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.ShortFeed;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.policy.Liveness;
import io.oncefs.master.seal.SealOutcome;
import io.oncefs.master.service.servers.Gateways;
import io.oncefs.master.service.servers.ImageReaders;
import io.oncefs.master.service.servers.ReportedStores;
import io.oncefs.master.tables.TableStore;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.cluster.ServerInfo;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.protocol.rpc.MasterCalls;
import io.oncefs.protocol.rpc.MasterService;
import io.oncefs.protocol.security.User;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements one master of a cluster. It answers requests, and leads when the log says so. Changes
 * run on one event loop, and reads on several. It reaches clocks, the network and storage only
 * through interfaces, so the same code runs in production and in the simulator.
 *
 * <p>The given log must apply its entries to the same tables, with {@code new
 * MasterState(tables)::apply}.
 */
public final class MasterNode implements MasterService, AutoCloseable {
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NodeSettings settings;
  private final Clock clock;
  private final CommandLog log;
  private final EventLoop loop;
  private final TableViews views;
  private final ReportedStores reported;
  private final ReplyFactory replies;
  private final Liveness liveness;
  private final Proposer proposer;
  private final Leader leader;
  private final @Nullable Archiver archiver;
  private final FeatureLevelGate levels;
  private final FloorRaiser floor;
  private final NamespaceChangeHandler changes;
  private final LocalMirrorFilter localMirrors;
  private final HeartbeatHandler servers;
  private final ImageReaders imageReaders = new ImageReaders();
  private final ReadHandler reads;
  private final com.codahale.metrics.Counter readCount;
  private final RequestShares shares;
  private final Gateways gateways;
  private final MasterRacks masterRacks;
  private final TransactionScans transactionScans = new TransactionScans();
  private final LinearizableReads linearizableReads;
  private volatile NodeStatus sampled;
  private long sampleDueNanos;

  /**
   * Whether the disk had enough space at the last tick. It is cached because a network thread reads
   * it, and must not touch the disk.
   */
  private volatile boolean hasRoom;

  public MasterNode(
      NodeSettings settings,
      Host host,
      ChunkCalls chunkservers,
      MasterCalls peers,
      CommandLog log,
      TableStore tables,
      MasterMetrics metrics) {
    this(settings, host, chunkservers, peers, log, tables, metrics, null);
  }

  /**
   * @param archive null if the cluster has none
   */
  public MasterNode(
      NodeSettings settings,
      Host host,
      ChunkCalls chunkservers,
      MasterCalls peers,
      CommandLog log,
      TableStore tables,
      MasterMetrics metrics,
      @Nullable ArchiveSettings archive) {
    this.settings = settings;
    Archiver archiving = archive == null ? null : new Archiver(archive, host, log, tables);
    this.archiver = archiving;
    this.clock = host.clock();
    this.sampleDueNanos = clock.nanos();
    this.log = log;
    this.loop = host.newLoop("master-" + settings.node());
    this.views = new TableViews(tables);
    this.reported = new ReportedStores(views);
    ChunkCalls calls = reported.limit(chunkservers);
    this.replies = new ReplyFactory(settings);
    this.liveness =
        new Liveness(
            TimeUnit.MILLISECONDS.toNanos(settings.leaseMillis()),
            TimeUnit.MILLISECONDS.toNanos(3 * settings.heartbeatMillis()),
            clock.nanos());
    this.proposer = new Proposer(settings.node(), log, loop, clock, metrics);
    this.leader =
        new Leader(
            settings.node(),
            settings.maintenance(),
            settings.votes(),
            host,
            loop,
            views,
            liveness,
            proposer,
            calls,
            metrics,
            new DeletionHold(tables, clock, archiving == null ? null : archiving::archivedIndex));
    ServerLevels serverLevels =
        new ServerLevels(settings, log, peers, loop, views, liveness, clock);
    this.levels = new FeatureLevelGate(serverLevels, views, proposer, replies);
    this.floor =
        new FloorRaiser(
            serverLevels,
            views,
            new Proposer(settings.node(), log, loop, clock, metrics),
            leader::begin);
    RoundCoordinator rounds =
        new RoundCoordinator(
            new Round.Context(proposer, loop, views, leader, calls, replies, settings.votes()),
            clock);
    this.changes =
        new NamespaceChangeHandler(
            proposer,
            loop,
            views,
            leader,
            rounds,
            new SmallFileWriter(proposer, loop, views, leader, calls, replies),
            settings.defaults(),
            replies);
    this.localMirrors = new LocalMirrorFilter(views, settings.cluster());
    this.servers =
        new HeartbeatHandler(
            settings, views, liveness, reported, clock, proposer, leader, levels, metrics);
    this.reads =
        new ReadHandler(settings, host, log, views, replies, imageReaders, reported, proposer::now);
    this.readCount = metrics.reads();
    this.shares = new RequestShares(clock, loop, metrics, settings.queuedChangesMax());
    this.gateways = new Gateways(clock);
    this.masterRacks = new MasterRacks(settings, peers, clock);
    this.linearizableReads = new LinearizableReads(log, loop);
    this.sampled = sample();
    this.hasRoom = log.hasRoom();
    StatusGauges.register(metrics, this::status);
  }

  /** Starts the node. Call it once. */
  public void start() {
    log.listen(
        new LeadershipListener() {
          @Override
          public void becameReadyLeader(long term) {
            loop.execute(() -> floor.onElected(term));
          }

          @Override
          public void lostLeadership(long term) {
            loop.execute(() -> {
              floor.end();
              leader.end(term);
            });
          }
        });
    loop.execute(this::tick);
    if (archiver != null) {
      archiver.start();
    }
  }

  private void tick() {
    long now = clock.nanos();
    liveness.tick(now);
    leader.deletions().tick();
    leader.tick();
    floor.tick();
    hasRoom = log.hasRoom();
    if (now - sampleDueNanos >= 0) {
      sampleDueNanos = now + SAMPLE_NANOS;
      sampled = sample();
      masterRacks.tick(sampled.log());
      imageReaders.setLive(
          views.read(views::serverList).servers().stream()
              .filter(each -> liveness.isLive(each.store(), now))
              .toList());
    }
    loop.after(TICK_NANOS, this::tick);
  }

  @Override
  public void handle(CallContext caller, MasterRequest request, Consumer<MasterReply> answer) {
    if (!caller.maySend(request)) {
      answer.accept(new Failed(Code.PERMISSION_DENIED, caller.refusal(request)));
    } else {
      shares.admit(
          caller.userName(), request, answer, counted -> serveAtFloor(caller, request, counted));
    }
  }

  /** Answers nothing from tables that have yet to be raised. */
  private void serveAtFloor(
      CallContext caller, MasterRequest request, Consumer<MasterReply> answer) {
    boolean usesTables =
        request instanceof MasterRequest.Query
            || request instanceof MasterRequest.Witnessed
            || request instanceof MasterRequest.WhoAmI
            || request instanceof MasterRequest.Change;
    if (floor.hasReached() || !usesTables) {
      serve(caller, request, answer);
      return;
    }
    linearizableReads.read(
        () -> {
          Failed refusal = floor.refusal();
          if (refusal == null) {
            serve(caller, request, answer);
          } else {
            answer.accept(refusal);
          }
        },
        cause -> answer.accept(replies.failed(cause)));
  }

  private void serve(CallContext caller, MasterRequest request, Consumer<MasterReply> answer) {
    switch (request) {
      case MasterRequest.Query query -> {
        readCount.inc();
        reads.read(query, caller.user(), answer);
      }
      case MasterRequest.Witnessed witnessed -> {
        readCount.inc();
        reads.readWitnessed(witnessed.query(), caller.user(), answer);
      }
      case MasterRequest.Identify _ ->
          // Reply on the network thread, because every linearizable read waits for one of these.
          answer.accept(identity());
      case MasterRequest.GetCapacity _ -> loop.execute(() -> answer.accept(capacity()));
      case MasterRequest.WhoAmI _ -> loop.execute(() -> answer.accept(whoIs(caller)));
      default -> loop.execute(() -> change(request, caller.user(), answer));
    }
  }

  private MasterReply capacity() {
    List<ServerInfo> live = servers.servers().stream().filter(ServerInfo::live).toList();
    return new MasterReply.Capacity(
        live.stream().mapToLong(ServerInfo::capacityBytes).sum(),
        live.stream().mapToLong(ServerInfo::freeBytes).sum(),
        live.size());
  }

  private MasterReply whoIs(CallContext caller) {
    CallContext.Role role =
        caller.roles().contains(CallContext.Role.ADMIN)
            ? CallContext.Role.ADMIN
            : Collections.max(caller.roles());
    return new MasterReply.Caller(
        caller.principal(),
        role.name().toLowerCase(Locale.ROOT),
        caller.groups(),
        caller.method().name().toLowerCase(Locale.ROOT),
        views.read(Counters::level).number(),
        caller.warning());
  }

  private void change(MasterRequest request, @Nullable User user, Consumer<MasterReply> answer) {
    // Only a leader's tables are current, and only a leader acts on these requests.
    Failed denied =
        user == null || !proposer.isLeader() || request instanceof MasterRequest.Change
            ? null
            : views.read(rows -> new QueryAccess(rows, user).refusal(request));
    if (denied != null) {
      answer.accept(denied);
    } else if (request instanceof MasterRequest.Change change) {
      MasterRequest.Change served =
          change instanceof BeginAndCommit whole ? whole.asServedBy(settings.cluster()) : change;
      changes.handle(localMirrors.filter(served), user, answer);
    } else if (request instanceof MasterRequest.OpenTail open) {
      leader.openTail(
          open, applied -> answer.accept(withRacks(reported.restrict(replies.to(applied)))));
    } else if (request instanceof MasterRequest.SealChunk seal) {
      seal(seal, answer);
    } else if (request instanceof MasterRequest.ConfirmLeader) {
      confirmLeader(answer);
    } else if (request instanceof MasterRequest.RegisterServer register) {
      servers.register(register, answer);
    } else if (request instanceof MasterRequest.FetchOrders fetch) {
      linearizableReads.read(
          () -> answer.accept(servers.orders(fetch, imageReaders)),
          cause -> answer.accept(replies.failed(cause)));
    } else if (request instanceof MasterRequest.AssignDuty assign) {
      servers.setAdminState(assign, answer);
    } else if (request instanceof MasterRequest.SwitchBalancing balancing) {
      servers.proposeAdminCommand(new Command.SwitchBalancing(balancing.on()), answer);
    } else if (request instanceof MasterRequest.RaiseFeatureLevel raise) {
      levels.raise(raise.level(), answer);
    } else if (request instanceof MasterRequest.ReportDamage report) {
      reportDamage(report, answer);
    } else if (request instanceof MasterRequest.SettleOrders settle) {
      servers.settle(settle, answer);
    } else if (request instanceof MasterRequest.Heartbeat heartbeat) {
      answer.accept(servers.heartbeat(heartbeat));
    } else if (request instanceof MasterRequest.ListTiers) {
      answer.accept(
          proposer.isLeader() ? leader.tiering().status() : replies.to(proposer.notLeading()));
    } else if (request instanceof MasterRequest.GetClusterTime) {
      answer.accept(
          proposer.isLeader()
              ? new MasterReply.ClusterTime(settings.cluster(), proposer.clusterTimeMillis())
              : replies.to(proposer.notLeading()));
    } else if (request instanceof MasterRequest.GatewayHeartbeat heartbeat) {
      gateways.onHeartbeat(heartbeat);
      answer.accept(
          proposer.isLeader() ? new MasterReply.Noted() : replies.to(proposer.notLeading()));
    } else if (request instanceof MasterRequest.ListServers) {
      answer.accept(new MasterReply.Servers(servers.servers()));
    } else {
      throw new InvariantBroken("unknown kind of request: " + request);
    }
  }

  private MasterReply withRacks(MasterReply reply) {
    return views.read(views::serverList).withRacks(reply);
  }

  private MasterReply identity() {
    PeerStatus peerStatus = log.peerStatus();
    return new MasterReply.Identity(
        settings.cluster(),
        settings.node().value(),
        log.isReadyLeader(),
        hasRoom,
        settings.version(),
        peerStatus.term(),
        peerStatus.orphanedAt(),
        FeatureLevel.LATEST.number(),
        settings.rack());
  }

  private void reportDamage(MasterRequest.ReportDamage report, Consumer<MasterReply> answer) {
    if (proposer.isLeader()) {
      leader.onDamageReport(report.store(), report.chunk());
      answer.accept(new MasterReply.Noted());
    } else {
      answer.accept(replies.to(proposer.notLeading()));
    }
  }

  /** Confirms only if a majority still follows this node. */
  private void confirmLeader(Consumer<MasterReply> answer) {
    if (!proposer.isLeader()) {
      answer.accept(replies.to(proposer.notLeading()));
      return;
    }
    linearizableReads.read(
        () -> answer.accept(new MasterReply.LeaderConfirmed()),
        cause -> answer.accept(replies.failed(cause)));
  }

  private void seal(MasterRequest.SealChunk request, Consumer<MasterReply> answer) {
    if (!proposer.isLeader()) {
      answer.accept(replies.to(proposer.notLeading()));
      return;
    }
    ChunkRow known = leader.chunk(request.chunk());
    if (known != null) {
      seal(known, request, answer);
      return;
    }
    // A previous leader may have opened the chunk in an entry that this node has not applied yet.
    linearizableReads.read(
        () -> {
          ChunkRow row = views.read(rows -> new ChunkIndex(rows).row(request.chunk()));
          if (row == null) {
            answer.accept(views.read(rows -> unknownChunk(new ChunkIndex(rows), request.chunk())));
          } else {
            seal(row, request, answer);
          }
        },
        cause -> answer.accept(replies.failed(cause)));
  }

  /** The writer of a chunk that is about to be salvaged can go on afterwards. */
  private static Failed unknownChunk(ChunkIndex index, ChunkId chunk) {
    return index.isSalvaging() && index.isLost(chunk)
        ? new Failed(
            Code.UNAVAILABLE,
            "the masters were restored, and have not salvaged "
                + chunk
                + " yet; see `oncefs metadata report`")
        : TableQueries.noSuchChunk(chunk);
  }

  private void seal(ChunkRow row, MasterRequest.SealChunk request, Consumer<MasterReply> answer) {
    leader.seal(
        row,
        request.reason(),
        request.clean(),
        request.wantTail(),
        outcome -> answer.accept(reply(row.id(), outcome)));
  }

  private MasterReply reply(ChunkId chunk, SealOutcome outcome) {
    return switch (outcome) {
      case SealOutcome.Decided decided ->
          withRacks(new MasterReply.SealDecided(chunk, decided.at(), decided.nextTail()));
      case SealOutcome.Refused refused -> ReplyFactory.failed(refused.cause());
      case SealOutcome.Lost lost -> replies.to(lost.cause());
      case SealOutcome.InProgress inProgress ->
          new Failed(
              Code.UNAVAILABLE,
              chunk + " is still being sealed; waiting for: " + inProgress.awaited());
      case SealOutcome.Overloaded _ ->
          new Failed(Code.UNAVAILABLE, "too many requests are waiting for the seal of " + chunk);
    };
  }

  /** Returns the status as of about a second ago. Thread-safe and non-blocking. */
  public NodeStatus status() {
    return sampled;
  }

  private NodeStatus sample() {
    List<ServerInfo> known = servers.servers();
    return new NodeStatus(
        settings,
        log.status(),
        views.read(Counts::of),
        known,
        leader.seals(),
        leader.hasCounted(),
        leader.repairs(),
        leader.openChunks().underReplicated(),
        proposer.isLeader() ? leader.unlistedServers() : 0,
        views.read(this::transactions),
        views.read(Counters::level),
        proposer.isLeader() ? leader.tiering().status() : MasterReply.Tiers.NONE,
        views.read(rows -> MirrorSummary.of(rows, proposer.now())),
        archiveStatus(),
        proposer.isLeader() ? leader.salvager().status() : SalvageStatus.COMPLETE);
  }

  private TransactionSummary transactions(RowSource rows) {
    long clusterTimeMillis =
        Math.max(proposer.clusterTimeMillis(), Counters.read(rows, Counter.CLUSTER_TIME_MILLIS));
    return transactionScans.summary(rows, clusterTimeMillis, clock.wallMillis());
  }

  /** Returns a page of the undecided transactions that this node has applied. */
  public MasterReply.Transactions undecidedTransactions(long startAfter) {
    return views.read(rows -> new TransactionIndex(rows).undecided(startAfter));
  }

  /** Returns what each user asks of this master. Thread-safe and non-blocking. */
  public List<UserLoad> loads() {
    return shares.loads();
  }

  /** Returns the gateways that report to this master. Thread-safe and non-blocking. */
  public List<Gateways.Gateway> gateways() {
    return gateways.list();
  }

  /** Returns the racks of the masters that are known to have one. Thread-safe and non-blocking. */
  public Map<NodeId, String> masterRacks() {
    return masterRacks.known();
  }

  /** Returns the current state of the archive. Thread-safe and non-blocking. */
  public ArchiveStatus archiveStatus() {
    return archiver == null ? ArchiveStatus.NONE : archiver.status();
  }

  /**
   * Returns the user who has set the retention of a file, with that user's groups; otherwise its
   * owner without groups. Returns null if the file is missing.
   */
  public @Nullable User retentionUserOrOwner(String path) {
    return views
        .read(rows ->
            Optional.ofNullable(new FileTree(rows).walk(new FilePath(path)).found())
                .map(file ->
                    Objects.requireNonNullElseGet(
                        rows.rows(NamespaceTables.RETENTION_USERS).get(file.id()),
                        () ->
                            new User(
                                new PermissionIndex(rows).of(file).owner(),
                                List.of(),
                                false,
                                false))))
        .orElse(null);
  }

  /** Returns a page of the files that the salvage after a restore has changed or made. */
  public SalvagedFile.Page salvagedFiles(long after) {
    return views.read(rows -> SalvagedFile.list(rows, after));
  }

  /** Returns what needs attention in the locked trees. Thread-safe. */
  public LockSummary locks() {
    return views.read(LockSummary::of);
  }

  /** Returns what an upgrade leaves to the operator. Thread-safe. */
  public UpgradeStatus upgradeStatus() {
    return new UpgradeStatus(floor.obstacle(), views.read(PausedRetentions::paths));
  }

  /** See {@link FeedIndex#shortFeeds}. Thread-safe. */
  public List<ShortFeed> shortFeeds() {
    return views.read(rows -> new FeedIndex(rows).shortFeeds());
  }

  /**
   * Lets the restored files grow although the salvage is incomplete. Completes with false if that
   * was not logged.
   */
  public CompletableFuture<Boolean> endSalvage() {
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    loop.execute(() -> {
      if (proposer.isLeader() && !leader.isSalvaging()) {
        ended.complete(true);
      } else {
        proposer.propose(
            new Command.EndSalvage(),
            answer -> ended.complete(answer instanceof ProposalResult.Applied));
      }
    });
    return ended;
  }

  /** Stops immediately, without finishing work in progress, as if the process had exited. */
  @Override
  public void close() {
    if (archiver != null) {
      archiver.close();
    }
    reads.close();
    loop.close();
  }
}
