package io.oncefs.master.leader;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.StoreId;
import io.oncefs.common.config.VoteTimeouts;
import io.oncefs.master.context.DeletionHold;
import io.oncefs.master.context.MaintenanceSettings;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.Stripe;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.leader.allocation.ChunkAllocator;
import io.oncefs.master.leader.allocation.OpenChunkMonitor;
import io.oncefs.master.leader.allocation.ServerLoad;
import io.oncefs.master.leader.gc.FileMaintenance;
import io.oncefs.master.leader.gc.GarbageCollector;
import io.oncefs.master.leader.replication.ChunkReportReconciler;
import io.oncefs.master.leader.replication.ReplicationMonitor;
import io.oncefs.master.leader.replication.SuspectReplicas;
import io.oncefs.master.leader.salvage.Salvager;
import io.oncefs.master.leader.tier.LostChunks;
import io.oncefs.master.leader.tier.Tiering;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.NotLeader;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.command.Candidate;
import io.oncefs.master.model.command.SealConfirmation;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.policy.Liveness;
import io.oncefs.master.policy.RepairSummary;
import io.oncefs.master.policy.ReplicaCounts;
import io.oncefs.master.seal.SealContext;
import io.oncefs.master.seal.SealOutcome;
import io.oncefs.master.seal.SealStatus;
import io.oncefs.master.seal.Sealer;
import io.oncefs.master.seal.SearchResult;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterRequest.CleanSeal;
import io.oncefs.protocol.MasterRequest.OpenTail;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.MasterRequest.SettledOrder;
import io.oncefs.protocol.ReplicaLocation;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the leader's background work. It seals chunks, opens tails, logs seal confirmations, repairs
 * replication and reclaims deleted files. It is idle while this node does not lead.
 */
public final class Leader implements SealContext {
  private static final Logger LOG = LoggerFactory.getLogger(Leader.class);

  /** The number of open chunks that one scan step checks, which takes about 20 ms. */
  private static final int OPEN_CHUNKS_PER_STEP = 4_000;

  /** The scan starts no seal while this many seals are making progress. */
  private static final int SEALS_MAX = 2_000;

  private static final long GC_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NodeId self;
  private final Clock clock;
  private final TableViews views;
  private final Liveness liveness;
  private final Proposer proposer;
  private final ChunkAllocator allocator;
  private final Sealer sealer;
  private final OpenChunkMonitor openChunkMonitor;
  private final SealConfirmations confirmations;
  private final ReplicationMonitor repairs;
  private final SuspectReplicas suspects;
  private final DamageSealLimiter damageSeals = new DamageSealLimiter();
  private final ChunkReportReconciler reconciler;
  private final GarbageCollector garbageCollector;
  private final FileMaintenance files;
  private final ClusterTime time;
  private final Function<LostChunks, Tiering.Environment> tierEnvironment;
  private Tiering tiering;
  private final Salvager.Environment salvageEnvironment;
  private Salvager salvager;
  private final DeletionHold deletions;
  private long gcDueNanos;

  public Leader(
      NodeId self,
      MaintenanceSettings maintenance,
      VoteTimeouts votes,
      Host host,
      EventLoop loop,
      TableViews views,
      Liveness liveness,
      Proposer proposer,
      ChunkCalls calls,
      MasterMetrics metrics,
      DeletionHold deletions) {
    this.self = self;
    this.deletions = deletions;
    this.clock = host.clock();
    this.views = views;
    this.liveness = liveness;
    this.proposer = proposer;
    ServerLoad serverLoad = new ServerLoad(proposer, views, liveness, clock, host.entropy());
    this.allocator = new ChunkAllocator(proposer, views, serverLoad, calls, clock, metrics);
    this.sealer = new Sealer(this, votes, proposer, calls, loop, clock, metrics);
    this.openChunkMonitor =
        new OpenChunkMonitor(proposer, liveness, serverLoad, clock, sealer::isSealing);
    this.confirmations = new SealConfirmations(proposer);
    this.suspects =
        new SuspectReplicas(
            proposer,
            views,
            liveness,
            calls,
            loop,
            clock,
            metrics,
            this::requestNewReport,
            chunk -> tiering().onDamageReport(chunk));
    this.reconciler =
        new ChunkReportReconciler(
            proposer,
            views,
            liveness,
            calls,
            loop,
            clock,
            maintenance.censusMillis(),
            this::suspectReplica,
            (fragment, stored, chunk) -> tiering().onRestoredFragment(fragment, stored, chunk),
            (index, location, summary) -> salvager().onListed(index, location, summary));
    this.repairs =
        new ReplicationMonitor(
            maintenance,
            proposer,
            views,
            liveness,
            calls,
            loop,
            clock,
            this::mayRemoveReplica,
            suspects);
    this.garbageCollector = new GarbageCollector(proposer, views, maintenance.trashMillis());
    this.files =
        new FileMaintenance(
            proposer,
            views,
            loop,
            host.clock(),
            maintenance.lockGraceMillis(),
            chunk -> seal(chunk, SealReason.REQUESTED),
            sealer::running,
            (file, then) -> {
              if (file.edits().access() == FileStatus.Access.FINISHED) {
                allocator.handOverWriters(file, then);
              } else {
                allocator.openAny(file.id(), tail -> then.run());
              }
            });
    this.time = new ClusterTime(proposer, views);
    this.salvageEnvironment =
        new Salvager.Environment(
            loop,
            proposer,
            views,
            calls,
            reconciler::unlisted,
            reconciler::forgetListings,
            () -> tiering().awaitedBySalvage(),
            () -> tiering().awaitedLocations(),
            this::sealForSalvage);
    this.salvager = new Salvager(salvageEnvironment);
    this.tierEnvironment =
        lostChunks ->
            new Tiering.Environment(
                host,
                loop,
                proposer,
                views,
                liveness,
                calls,
                metrics,
                maintenance.censusMillis(),
                chunk -> seal(chunk, SealReason.REQUESTED),
                file -> allocator.openAny(file, tail -> {}),
                this::suspectReplica,
                suspects::isUnrepairable,
                lostChunks,
                deletions);
    this.tiering = new Tiering(tierEnvironment.apply(salvager));
  }

  public void begin(long term) {
    LOG.info("{} is the leader in term {}", self, term);
    proposer.begin(time.saved());
    openChunkMonitor.begin();
    suspects.begin();
    gcDueNanos = clock.nanos();
    tick();
  }

  public void end(long term) {
    LOG.info("{} is no longer the leader (term {})", self, term);
    proposer.end();
    sealer.end(new ProposalResult.Lost(new NotLeader(self, null)));
    allocator.end();
    confirmations.end();
    repairs.end();
    suspects.end();
    reconciler.end();
    tiering.end();
    salvager.end();
    salvager = new Salvager(salvageEnvironment);
    tiering = new Tiering(tierEnvironment.apply(salvager));
  }

  /** Runs the work that is due. Call it every few hundred milliseconds. */
  public void tick() {
    if (!proposer.isLeader()) {
      return;
    }
    sealer.tick();
    confirmations.flush();
    repairs.tick();
    reconciler.tick();
    suspects.tick();
    tiering.tick();
    salvager.tick();
    sealOverdue();
    files.buildSnapshot();
    long now = clock.nanos();
    if (now - gcDueNanos >= 0) {
      gcDueNanos = now + GC_INTERVAL_NANOS;
      garbageCollector.tick();
      files.tick();
      time.tick();
    }
  }

  /** Handles the start of a chunkserver, whose open chunks must now be sealed. */
  public void onServerStarted(StoreId store) {
    liveness.started(store, clock.nanos());
    suspects.started(store);
    openChunkMonitor.scanSoon();
    tick();
  }

  private void sealOverdue() {
    int capacity = openChunkMonitor.isDue() ? SEALS_MAX - sealer.running() : 0;
    if (capacity > 0) {
      views
          .read(rows -> openChunkMonitor.scan(rows, OPEN_CHUNKS_PER_STEP, capacity))
          .forEach(each -> seal(each.chunk(), each.reason()));
    }
  }

  private void seal(ChunkId chunk, SealReason reason) {
    ChunkRow row = chunk(chunk);
    if (row != null && row.isOpen()) {
      sealer.seal(row, reason);
    }
  }

  private void sealForSalvage(ChunkId chunk, Consumer<Boolean> then) {
    ChunkRow row = chunk(chunk);
    if (row == null) {
      then.accept(true);
    } else {
      sealer.seal(
          row,
          SealReason.REQUESTED,
          null,
          false,
          outcome -> then.accept(outcome instanceof SealOutcome.Decided));
    }
  }

  public Salvager salvager() {
    return salvager;
  }

  public DeletionHold deletions() {
    return deletions;
  }

  public ChunkAllocator allocator() {
    return allocator;
  }

  /** See {@link ChunkAllocator#hold}. */
  public Runnable holdTail(FileId file) {
    return allocator.hold(file);
  }

  public void openTail(OpenTail request, Consumer<ProposalResult> answer) {
    allocator.open(request, answer);
  }

  /** Requests room for a record in the file's next tail, if a quota limits that tail. */
  public void expectRecord(FileId file, int bytes) {
    allocator.expectRecord(file, bytes);
  }

  public void seal(
      ChunkRow row,
      SealReason reason,
      @Nullable CleanSeal clean,
      boolean wantTail,
      Consumer<SealOutcome> answer) {
    if (clean != null && row.isOpen()) {
      allocator.expectRecord(row.file(), clean.recordBytes());
    }
    sealer.seal(row, reason, clean, wantTail, answer);
  }

  /** Resends a seal decision to a replica, which replies with a refusal if it cannot apply it. */
  public void resendSeal(ChunkId chunk, StoreId store) {
    ChunkRow row = chunk(chunk);
    if (row != null) {
      row.replicas().stream()
          .filter(replica -> replica.store().equals(store))
          .forEach(replica -> sealer.sendDecision(row, replica));
    }
  }

  /** Handles a chunkserver's report of completed orders. */
  public void onOrdersSettled(StoreId store, List<SettledOrder> orders) {
    for (SettledOrder each : orders) {
      repairs.settled(store, each);
      if (each.kind() == SettledOrder.Kind.COPIED) {
        suspects.onCopied(each.chunk(), store);
      }
    }
  }

  /**
   * Whether a replica of a sealed chunk may be removed. It may not while another replica is
   * suspect, because it could be the only intact one. A restored row may list replicas that are
   * gone, so this leader must also have checked the replica lists of their live chunkservers.
   *
   * @param leaving the store whose replica would be removed
   */
  public boolean mayRemoveReplica(RowSource rows, ChunkRow row, StoreId leaving) {
    ChunkRow.Decision decision = row.decision();
    if (decision == null) {
      return true;
    }
    if (decision.valid().stream()
        .anyMatch(each -> !each.equals(leaving) && suspects.mustKeepOthers(row.id(), each))) {
      return false;
    }
    ChunkIndex index = new ChunkIndex(rows);
    if (!index.isRestored(row.id())) {
      return true;
    }
    Registry registry = new Registry(rows);
    for (StoreId each : decision.valid()) {
      ServerRow server = registry.row(each);
      if (server != null
          && liveness.isLive(each, clock.nanos())
          && (!reconciler.isReconciled(server) || index.isUnconfirmed(each, row.id()))) {
        return false;
      }
    }
    return true;
  }

  public RepairSummary repairs() {
    return repairs
        .summary()
        .withFindings(
            suspects.unrepairable(),
            openChunks().unavailable(),
            openChunks().crowded(),
            silentStores().size());
  }

  /** See {@link ReplicationMonitor#silentStores}. */
  public List<StoreId> silentStores() {
    return repairs.silentStores();
  }

  /**
   * Returns the counts of under-replicated and unavailable open chunks from the last complete scan.
   */
  public OpenChunkMonitor.Tally openChunks() {
    OpenChunkMonitor.Tally counted = proposer.isLeader() ? openChunkMonitor.tally() : null;
    return counted == null ? OpenChunkMonitor.Tally.NONE : counted;
  }

  /**
   * Returns how many chunkservers have not listed their replicas to this leader since they started.
   */
  public int unlistedServers() {
    SearchResult servers = reconciler.unlisted();
    return servers.unasked().size() + servers.silent().size();
  }

  /** Whether this leader has counted the chunks once. Until then its counts show no problems. */
  public boolean hasCounted() {
    return proposer.isLeader()
        && openChunkMonitor.tally() != null
        && repairs.replicaCounts() != null;
  }

  /**
   * Returns how many chunks depend on each chunkserver, or null if this leader has not counted the
   * chunks yet.
   */
  public @Nullable ReplicaCounts replicaCounts() {
    return repairs.replicaCounts();
  }

  public Tiering tiering() {
    return tiering;
  }

  public SuspectReplicas suspects() {
    return suspects;
  }

  /**
   * Looks for orphans on the chunkservers and in the buckets, without waiting for the next census.
   */
  public void findOrphans() {
    reconciler.listAllAgain();
    tiering.sweepAgain();
  }

  private void requestNewReport(StoreId store) {
    reconciler.requestNewReport(store);
  }

  @Override
  public void suspectReplica(StoreId store, ChunkId chunk) {
    suspects.add(chunk, store);
  }

  /**
   * Handles a report of an unreadable replica. An open chunk can be repaired only after its seal,
   * and no append may ever cause one. So the chunk is sealed, and the replica is verified
   * afterwards.
   */
  public void onDamageReport(StoreId store, ChunkId chunk) {
    ChunkRow row = chunk(chunk);
    if (row != null && row.isOpen() && row.isReplica(store)) {
      damageSeals.remember(chunk, store);
      if (!sealer.isSealing(chunk) && damageSeals.tryAcquire(row.file(), clock.nanos())) {
        sealer.seal(row, SealReason.REPLICA_BROKEN);
      }
    } else {
      suspectReplica(store, chunk);
      Stripe stripe = views.read(rows -> new ChunkIndex(rows).stripe(chunk));
      if (stripe != null) {
        stripe.fragments().stream()
            .filter(each -> each.isValid(store))
            .forEach(each -> suspectReplica(store, each.id()));
      }
      tiering.onDamageReport(chunk);
    }
  }

  public List<SealStatus> seals() {
    return sealer.status();
  }

  @Override
  public @Nullable ChunkRow chunk(ChunkId chunk) {
    return views.read(rows -> new ChunkIndex(rows).row(chunk));
  }

  @Override
  public boolean isRestored(ChunkId chunk) {
    return views.read(rows -> new ChunkIndex(rows).isRestored(chunk));
  }

  @Override
  public long lostRoundsFromLsn(ChunkId chunk) {
    return views.read(rows -> {
      ChunkIndex index = new ChunkIndex(rows);
      return index.mayHoldLostRounds(chunk) ? index.decidedLsn(chunk) : -1;
    });
  }

  @Override
  public boolean mayBeLonger(ChunkRow chunk, StoreId store) {
    return views.read(rows -> new ChunkIndex(rows).mayBeLonger(chunk, store));
  }

  @Override
  public SearchResult search(ChunkId chunk) {
    return salvager.search(chunk, tiering.search(chunk, reconciler.search(chunk)));
  }

  @Override
  public boolean isSalvaging() {
    return views.read(rows -> new ChunkIndex(rows).isSalvaging());
  }

  @Override
  public ReplicaLocation locate(Replica replica) {
    return views.read(rows -> new Registry(rows).locate(replica));
  }

  @Override
  public Set<StoreId> expired(List<StoreId> stores) {
    return liveness.expired(stores, clock.nanos());
  }

  @Override
  public void suspect(StoreId store) {
    liveness.suspect(store, clock.nanos());
  }

  @Override
  public @Nullable List<Candidate> nextTail(
      ChunkRow chunk, boolean neverStarted, SealReason reason, long bytesPerSecond) {
    return allocator.nextTail(chunk, neverStarted, reason, bytesPerSecond);
  }

  @Override
  public void decided(ChunkInfo sealed) {
    ChunkId chunk = sealed.description().chunk();
    damageSeals.takeRemembered(chunk).forEach(each -> suspectReplica(each, chunk));
    salvager.onSealed(chunk);
    allocator.sealed(sealed);
  }

  @Override
  public void opened(ChunkInfo tail) {
    allocator.opened(tail);
  }

  @Override
  public void openTail(FileId file, Consumer<@Nullable ChunkInfo> callback) {
    allocator.openAny(file, callback);
  }

  @Override
  public void confirmed(StoreId store, ChunkId chunk, boolean matches) {
    if (proposer.isLeader()) {
      confirmations.add(new SealConfirmation(store, chunk, matches));
    }
  }
}
