package io.oncefs.master.leader;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.MaintenanceSettings;
import io.oncefs.master.context.MasterMetrics;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkIndex;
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
import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.NotLeader;
import io.oncefs.master.model.Candidate;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.SealConfirmation;
import io.oncefs.master.model.ServerRow;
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
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a leader does beyond answering: it seals what has to end, opens tails, notes what replicas
 * confirm, and clears away what was deleted. While the node does not lead it rests.
 */
public final class Leader implements SealContext {
  private static final Logger LOG = LoggerFactory.getLogger(Leader.class);

  /** Open chunks looked at in one look: so many take some twenty milliseconds. */
  private static final int OPEN_PER_LOOK = 4_000;

  /** While so many seals get on none is begun unasked. */
  private static final int SEALS_MAX = 2_000;

  private static final long CLEARANCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NodeId self;
  private final Clock clock;
  private final TableViews views;
  private final Liveness liveness;
  private final Proposer proposer;
  private final ChunkAllocator tails;
  private final Sealer sealer;
  private final OpenChunkMonitor open;
  private final SealConfirmations confirmations;
  private final ReplicationMonitor repairs;
  private final SuspectReplicas doubts;
  private final DamageSealLimiter damageSeals = new DamageSealLimiter();
  private final ChunkReportReconciler census;
  private final GarbageCollector clearance;
  private final FileMaintenance files;
  private final ClusterTime time;
  private long clearanceDueNanos;

  public Leader(
      NodeId self,
      MaintenanceSettings upkeep,
      Host host,
      EventLoop loop,
      TableViews views,
      Liveness liveness,
      Proposer proposer,
      ChunkCalls calls,
      MasterMetrics metrics) {
    this.self = self;
    this.clock = host.clock();
    this.views = views;
    this.liveness = liveness;
    this.proposer = proposer;
    ServerLoad sites = new ServerLoad(proposer, views, liveness, clock, host.entropy());
    this.tails = new ChunkAllocator(proposer, views, sites, calls, clock, metrics);
    this.sealer = new Sealer(this, proposer, calls, loop, clock, metrics);
    this.open = new OpenChunkMonitor(proposer, liveness, sites, clock, sealer::isSealing);
    this.confirmations = new SealConfirmations(proposer);
    this.doubts =
        new SuspectReplicas(
            proposer, views, liveness, calls, loop, clock, metrics, this::unsettled);
    this.census =
        new ChunkReportReconciler(
            proposer, views, liveness, calls, loop, clock, upkeep.censusMillis(), this::doubt);
    this.repairs =
        new ReplicationMonitor(
            upkeep, proposer, views, liveness, loop, clock, this::isSeen, doubts::speakAgainst);
    this.clearance = new GarbageCollector(proposer, views, upkeep.trashMillis());
    this.files =
        new FileMaintenance(
            proposer,
            views,
            chunk -> seal(chunk, SealReason.REQUESTED),
            file -> tails.openAny(file, tail -> {}));
    this.time = new ClusterTime(proposer, views);
  }

  public void begin(long term) {
    LOG.info("{} is the leader in term {}", self, term);
    proposer.begin(time.saved());
    open.begin();
    doubts.begin();
    clearanceDueNanos = clock.nanos();
    tick();
  }

  public void end(long term) {
    LOG.info("{} is no longer the leader (term {})", self, term);
    proposer.end();
    sealer.end(new ProposalResult.Lost(new NotLeader(self, null)));
    tails.end();
    confirmations.end();
    repairs.end();
    doubts.end();
    census.end();
  }

  /** To be called every few hundred milliseconds. */
  public void tick() {
    if (!proposer.leads()) {
      return;
    }
    sealer.tick();
    confirmations.flush();
    repairs.tick();
    census.tick();
    doubts.tick();
    sealOverdue();
    files.buildSnapshot();
    long now = clock.nanos();
    if (now - clearanceDueNanos >= 0) {
      clearanceDueNanos = now + CLEARANCE_NANOS;
      clearance.tick();
      files.tick();
      time.tick();
    }
  }

  /** A chunkserver started: what was open there has to end now. */
  public void serverStarted(StoreId store) {
    liveness.started(store, clock.nanos());
    doubts.started(store);
    open.hasten();
    tick();
  }

  private void sealOverdue() {
    int room = open.isDue() ? SEALS_MAX - sealer.running() : 0;
    if (room > 0) {
      views
          .look(rows -> open.look(rows, OPEN_PER_LOOK, room))
          .forEach(each -> seal(each.chunk(), each.reason()));
    }
  }

  private void seal(ChunkId chunk, SealReason reason) {
    ChunkRow row = chunk(chunk);
    if (row != null && row.isOpen()) {
      sealer.seal(row, reason);
    }
  }

  /** See {@link ChunkAllocator#hold}. */
  public Runnable holdTail(FileId file) {
    return tails.hold(file);
  }

  public void openTail(OpenTail open, Consumer<ProposalResult> answer) {
    tails.open(open, answer);
  }

  public void seal(
      ChunkRow row,
      SealReason reason,
      @Nullable CleanSeal clean,
      boolean wantTail,
      Consumer<SealOutcome> answer) {
    sealer.seal(row, reason, clean, wantTail, answer);
  }

  /** Says once more how a chunk was sealed; a replica that cannot follow says so. */
  public void tellAgain(ChunkId chunk, StoreId store) {
    ChunkRow row = chunk(chunk);
    if (row != null) {
      row.replicas().stream()
          .filter(replica -> replica.store().equals(store))
          .forEach(replica -> sealer.tell(row, replica));
    }
  }

  /** A server said what came of orders. */
  public void settled(StoreId store, List<SettledOrder> orders) {
    orders.forEach(each -> repairs.settled(store, each));
  }

  /**
   * Whether a replica of a sealed chunk can be let go of: not while another one may be bad, or it
   * could be the only one that is whole. And what came back with a backup names replicas that may
   * be gone, so one has to have been seen by this leader.
   *
   * @param leaving whose replica that is
   */
  public boolean isSeen(RowSource rows, ChunkRow row, StoreId leaving) {
    ChunkRow.Decision decision = row.decision();
    if (decision == null) {
      return true;
    }
    if (decision.valid().stream()
        .anyMatch(each -> !each.equals(leaving) && doubts.keepOthers(row.id(), each))) {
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
          && (!census.hasSeen(server) || index.isUnconfirmed(each, row.id()))) {
        return false;
      }
    }
    return true;
  }

  public RepairSummary repairs() {
    return repairs.summary().damaged(doubts.hopeless()).withUnavailable(openChunks().unavailable());
  }

  /** What open chunks lack, as this leader saw them last. */
  public OpenChunkMonitor.Tally openChunks() {
    OpenChunkMonitor.Tally counted = proposer.leads() ? open.tally() : null;
    return counted == null ? OpenChunkMonitor.Tally.NONE : counted;
  }

  /** Whether this leader has looked at all chunks once: before that it knows of nothing amiss. */
  public boolean hasCounted() {
    return proposer.leads() && open.tally() != null && repairs.holdings() != null;
  }

  /** What depends on each server; null if this leader has not looked through all chunks yet. */
  public @Nullable ReplicaCounts holdings() {
    return repairs.holdings();
  }

  public SuspectReplicas doubts() {
    return doubts;
  }

  private void unsettled(StoreId store) {
    census.unsettled(store);
  }

  @Override
  public void doubt(StoreId store, ChunkId chunk) {
    doubts.add(chunk, store);
  }

  /**
   * Somebody cannot read what a server holds of a chunk. One that is open can only be repaired once
   * it is sealed, and nobody may ever append to it again; when it is, the replica is looked at.
   */
  public void damaged(StoreId store, ChunkId chunk) {
    ChunkRow row = chunk(chunk);
    if (row != null && row.isOpen() && row.isReplica(store)) {
      damageSeals.remember(chunk, store);
      if (!sealer.isSealing(chunk) && damageSeals.take(row.file(), clock.nanos())) {
        sealer.seal(row, SealReason.REPLICA_BROKEN);
      }
    } else {
      doubt(store, chunk);
    }
  }

  public List<SealStatus> seals() {
    return sealer.status();
  }

  @Override
  public @Nullable ChunkRow chunk(ChunkId chunk) {
    return views.look(rows -> new ChunkIndex(rows).row(chunk));
  }

  @Override
  public boolean isRestored(ChunkId chunk) {
    return views.look(rows -> new ChunkIndex(rows).isRestored(chunk));
  }

  @Override
  public boolean mayBeLonger(ChunkRow chunk, StoreId store) {
    return views.look(rows -> new ChunkIndex(rows).mayBeLonger(chunk, store));
  }

  @Override
  public SearchResult search(ChunkId chunk) {
    return census.search(chunk);
  }

  @Override
  public ReplicaLocation locate(Replica replica) {
    return views.look(rows -> new Registry(rows).locate(replica));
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
      ChunkRow chunk, boolean misfired, SealReason reason, long bytesPerSecond) {
    return tails.nextTail(chunk, misfired, reason, bytesPerSecond);
  }

  @Override
  public void decided(ChunkInfo sealed) {
    ChunkId chunk = sealed.description().chunk();
    damageSeals.takeRemembered(chunk).forEach(each -> doubt(each, chunk));
    tails.sealed(sealed);
  }

  @Override
  public void opened(ChunkInfo tail) {
    tails.opened(tail);
  }

  @Override
  public void openTail(FileId file, Consumer<@Nullable ChunkInfo> then) {
    tails.openAny(file, then);
  }

  @Override
  public void confirmed(StoreId store, ChunkId chunk, boolean kept) {
    if (proposer.leads()) {
      confirmations.add(new SealConfirmation(store, chunk, kept));
    }
  }
}
