package io.oncefs.master.leader.replication;

import io.oncefs.common.ChunkId;
import io.oncefs.common.CopySlots;
import io.oncefs.common.Limits;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.MaintenanceSettings;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.ChunkTables.ReplicaKey;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.servers.ServerList;
import io.oncefs.master.model.Replica;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.policy.BalancePolicy;
import io.oncefs.master.policy.CopyFailures;
import io.oncefs.master.policy.HeartbeatReport;
import io.oncefs.master.policy.Liveness;
import io.oncefs.master.policy.PendingCopies;
import io.oncefs.master.policy.RepairPolicy.ServerState;
import io.oncefs.master.policy.RepairPolicy.Target;
import io.oncefs.master.policy.RepairRound;
import io.oncefs.master.policy.RepairRound.Pass;
import io.oncefs.master.policy.RepairSchedule;
import io.oncefs.master.policy.RepairSummary;
import io.oncefs.master.policy.ReplicaCounts;
import io.oncefs.protocol.MasterRequest.SettledOrder;
import io.oncefs.protocol.cluster.AdminState;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings every sealed chunk to its replication factor. It runs continuously on the leader, one step
 * at a time.
 */
public final class ReplicationMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicationMonitor.class);

  /** The most chunks that one step scans. */
  private static final int CHUNKS_PER_STEP = 4_000;

  /** The fewest chunks that one step scans, however slow the machine is. */
  private static final int CHUNKS_PER_STEP_MIN = 100;

  /** The time limit of one step. Every change and every seal waits while a step runs. */
  private static final long SCAN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(3);

  /** The same limit during a repair, whose steps take longer anyway. */
  private static final long BUSY_SCAN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(15);

  /**
   * After a step that used up its time, the scan pauses for this multiple of the step's duration.
   */
  private static final int PAUSE_FACTOR = 7;

  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  /** Copies are ordered only during a round, so a longer backlog does not wait for the next one. */
  private static final int LONG_BACKLOG = 100;

  private static final int ARRIVING_COUNTED_MAX = 100_000;

  /**
   * Health reports a large repair until a whole round has seen its result. So for this long after a
   * long backlog, an empty one lets the scan take half of the time.
   */
  private static final long RECOUNT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Each step reads all copy orders, so the chunkservers share this many slots. */
  private static final int SLOTS_MAX = 4_000;

  private final MaintenanceSettings maintenance;
  private final Proposer proposer;
  private final TableViews views;
  private final Liveness liveness;
  private final EventLoop loop;
  private final Clock clock;
  private final RemovalCheck removalCheck;
  private final SuspectReplicas suspects;
  private final SurvivorChecks survivors;
  private final CopyFailures copyFailures = new CopyFailures();
  private PendingCopies pendingCopies = new PendingCopies();
  private RepairRound round;
  private final Map<Pass, RepairSchedule> schedules = new EnumMap<>(Pass.class);
  private final IndexBackfill backfill;
  private Leadership leadership = new Leadership();
  private long lastStepNanos;
  private long recountUntilNanos;

  /**
   * Decides whether a chunk's other replicas are trustworthy enough to remove one store's replica.
   */
  public interface RemovalCheck {
    boolean mayRemove(RowSource rows, ChunkRow row, StoreId leaving);
  }

  /**
   * Holds the state of one period of leadership, so that late results of an earlier period have no
   * effect.
   */
  private static final class Leadership {
    private int inFlight;
    private boolean paused;
  }

  /**
   * @param removalCheck whether a replica may be removed
   */
  public ReplicationMonitor(
      MaintenanceSettings maintenance,
      Proposer proposer,
      TableViews views,
      Liveness liveness,
      ChunkCalls calls,
      EventLoop loop,
      Clock clock,
      RemovalCheck removalCheck,
      SuspectReplicas suspects) {
    this.maintenance = maintenance;
    this.proposer = proposer;
    this.views = views;
    this.liveness = liveness;
    this.loop = loop;
    this.clock = clock;
    this.removalCheck = removalCheck;
    this.suspects = suspects;
    this.survivors =
        new SurvivorChecks(
            new ReplicaVerifier(views, liveness, calls, loop, clock),
            clock,
            this::revisit,
            suspects::add);
    this.backfill = new IndexBackfill(proposer, views, loop, clock);
    this.round = newRound(maintenance, suspects);
    this.recountUntilNanos = clock.nanos();
    for (Pass each : Pass.values()) {
      schedules.put(each, new RepairSchedule(clock.nanos()));
    }
  }

  private static RepairRound newRound(MaintenanceSettings maintenance, SuspectReplicas suspects) {
    return new RepairRound(
        maintenance.copiesPerServer(),
        suspects::chunks,
        chunk ->
            LOG.error(
                "the index of off-goal chunks is wrong about {}, so health and repair read all"
                    + " chunks",
                chunk));
  }

  /** Runs one step if it is due. Call it every few hundred milliseconds. */
  public void tick() {
    long now = clock.nanos();
    survivors.tick();
    backfill.tick();
    Leadership current = leadership;
    if (current.inFlight > 0
        || current.paused
        || schedules.values().stream()
            .noneMatch(each -> each.isRunning() || each.isCheckDue(now))) {
      return;
    }
    List<Command> commands = views.read(rows -> step(rows, now));
    // The results are ignored, because the next step reads their effects from the tables.
    current.inFlight = commands.size();
    commands.forEach(each -> proposer.propose(each, answer -> current.inFlight--));
    long elapsedNanos = clock.nanos() - now;
    lastStepNanos = elapsedNanos;
    long waiting = round.summary().waiting();
    if (waiting > LONG_BACKLOG) {
      recountUntilNanos = now + RECOUNT_NANOS;
    }
    if (elapsedNanos >= SCAN_NANOS_MAX && !runningPasses().isEmpty()) {
      boolean recounting =
          waiting == 0
              && (now - recountUntilNanos < 0
                  || (!round.isComplete(Pass.QUICK) && areCountsOutdated()));
      long pauseNanos = recounting ? elapsedNanos : PAUSE_FACTOR * elapsedNanos;
      current.paused = true;
      loop.after(Math.min(pauseNanos, PAUSE_NANOS_MAX), () -> resume(current));
    }
  }

  private boolean areCountsOutdated() {
    return round.replicaCounts() == null || !silentStores().isEmpty();
  }

  private Set<Pass> runningPasses() {
    Set<Pass> running = EnumSet.allOf(Pass.class);
    running.removeIf(each -> !schedule(each).isRunning());
    return running;
  }

  private RepairSchedule schedule(Pass pass) {
    return Objects.requireNonNull(schedules.get(pass));
  }

  private void resume(Leadership pausedIn) {
    pausedIn.paused = false;
    if (pausedIn == leadership) {
      tick();
    }
  }

  /**
   * Holds the inputs of a round. While they are equal, rounds have the same result, apart from
   * conditions that depend on time.
   */
  private record RoundInputs(
      long serverChanges,
      long sealedChanges,
      Map<StoreId, ServerState> states,
      Set<StoreId> leaving,
      boolean balancing,
      boolean uneven,
      boolean trustsIndex) {}

  private List<Command> step(RowSource rows, long now) {
    RepairRound.View view = view(rows, now);
    BalancePolicy balance = view.balance();
    RoundInputs inputs =
        new RoundInputs(
            Counters.read(rows, Counter.SERVER_CHANGES),
            Counters.read(rows, Counter.SEALED_CHANGES),
            view.states(),
            view.leaving(),
            balance != null,
            balance != null && balance.isUneven(),
            round.trustsIndex(rows));
    for (RepairSchedule each : schedules.values()) {
      if (each.isCheckDue(now)) {
        each.beginIfDue(now, inputs);
      }
    }
    if (!inputs.trustsIndex()) {
      schedule(Pass.QUICK).end(now, false);
    }
    Set<Pass> passes = runningPasses();
    if (passes.isEmpty()) {
      return List.of();
    }
    // The pause follows the whole step, so the scan must keep its share of a step that plans much.
    long untilNanos =
        clock.nanos() + Math.max(SCAN_NANOS_MAX, Math.min(lastStepNanos / 2, BUSY_SCAN_NANOS_MAX));
    List<Command> commands =
        round.step(
            view,
            passes,
            scanned ->
                scanned >= CHUNKS_PER_STEP
                    || (scanned >= CHUNKS_PER_STEP_MIN && clock.nanos() - untilNanos >= 0));
    for (Pass each : passes) {
      if (round.isComplete(each)) {
        schedule(each).end(now, round.isClean(each));
        if (round.summary().waiting() > LONG_BACKLOG) {
          schedule(each).skipGap();
        }
      }
    }
    return commands;
  }

  private RepairRound.View view(RowSource rows, long nowNanos) {
    pendingCopies.refresh(rows, liveness, nowNanos);
    Map<StoreId, ServerRow> registered = new LinkedHashMap<>();
    Set<String> liveAddresses = new HashSet<>();
    ServerList serverList = views.serverList(rows);
    for (ServerRow each : serverList.servers()) {
      registered.put(each.store(), each);
      if (liveness.isLive(each.store(), nowNanos)) {
        liveAddresses.add(each.address());
      }
    }
    Map<StoreId, Integer> arriving = new HashMap<>();
    CopySlots slots =
        maintenance
            .copySlots()
            .within(SLOTS_MAX, (long) liveAddresses.size() * maintenance.copiesPerServer())
            // A chunkserver gets one page of orders, and cancels the copies that are not on it.
            .within(Limits.PAGE_MAX, maintenance.copiesPerServer());
    ChunkIndex index = new ChunkIndex(rows);
    for (ReplicaKey copy :
        Scans.keys(rows.rows(ChunkTables.ARRIVING).scan(null, null), ARRIVING_COUNTED_MAX)) {
      long bytes = index.existing(new ChunkId(copy.chunk())).sealedLength();
      arriving.merge(copy.store(), slots.of(bytes), Integer::sum);
    }
    Map<StoreId, ServerState> states = new HashMap<>();
    Map<StoreId, Target> targets = new LinkedHashMap<>();
    Map<StoreId, AdminState> adminStates = new HashMap<>();
    for (ServerRow each : registered.values()) {
      AdminState adminState = serverList.adminState(each.store()).at(proposer.clusterTimeMillis());
      states.put(
          each.store(),
          state(each.store(), liveAddresses.contains(each.address()), adminState, nowNanos));
      adminStates.put(each.store(), adminState);
      HeartbeatReport heartbeat = liveness.lastHeartbeat(each.store());
      if (heartbeat != null
          && adminState.acceptsNewReplicas()
          && liveness.isTrusted(each, nowNanos)) {
        targets.put(
            each.store(),
            new Target(
                each.store(),
                each.rackOrHost(),
                heartbeat.freeBytes(),
                heartbeat.capacityBytes(),
                arriving.getOrDefault(each.store(), 0)));
      }
    }
    return new RepairRound.View(
        rows,
        registered,
        states,
        targets,
        slots,
        pendingCopies,
        adminStates,
        balance(rows, targets, slots),
        (store, chunk) -> !copyFailures.mayTake(store, chunk, nowNanos),
        (store, chunk) -> suspects.isSuspect(chunk, store),
        (row, leaving) ->
            removalCheck.mayRemove(rows, row, leaving)
                && hasFreshHeartbeats(row, states, nowNanos)
                && hasVerifiedSurvivor(row, leaving, states));
  }

  /** Whether the newest replica that stays was just read and found intact. */
  private boolean hasVerifiedSurvivor(
      ChunkRow row, StoreId leaving, Map<StoreId, ServerState> states) {
    if (!row.isValid(leaving)) {
      return true;
    }
    return row.replicas().stream()
        .map(Replica::store)
        .filter(each -> !each.equals(leaving) && row.isValid(each))
        .filter(each -> states.get(each) == ServerState.HEALTHY)
        .reduce((older, newer) -> newer)
        .filter(each -> survivors.isVerified(row, each))
        .isPresent();
  }

  private void revisit(ChunkId chunk) {
    round.revisit(chunk);
  }

  /**
   * Whether all healthy replicas are on chunkservers with a recent heartbeat. A chunkserver that
   * has just died counts as healthy until its lease expires, and must not justify the removal of
   * another replica.
   */
  private boolean hasFreshHeartbeats(
      ChunkRow row, Map<StoreId, ServerState> states, long nowNanos) {
    ChunkRow.Decision decision = row.decision();
    return decision != null
        && decision.valid().stream()
            .filter(each -> states.get(each) == ServerState.HEALTHY)
            .allMatch(each -> liveness.isFresh(each, nowNanos));
  }

  private @Nullable BalancePolicy balance(
      RowSource rows, Map<StoreId, Target> targets, CopySlots slots) {
    return Counters.read(rows, Counter.BALANCING_OFF) > 0 || pendingCopies.isFull()
        ? null
        : new BalancePolicy(targets, slots, pendingCopies, maintenance.balanceThreshold());
  }

  /**
   * Classifies a chunkserver. A silent one counts as lost after the repair delay, but not during
   * maintenance. It is lost immediately if another store has taken its address. None counts as
   * silent until this node has listened for one lease, because a node that has just started or was
   * paused has missed heartbeats.
   *
   * @param addressTaken whether a live chunkserver has its address
   */
  private ServerState state(
      StoreId store, boolean addressTaken, AdminState adminState, long nowNanos) {
    boolean inMaintenance = adminState == AdminState.MAINTENANCE;
    if (liveness.isLive(store, nowNanos)) {
      return inMaintenance
          ? ServerState.MAINTENANCE
          : adminState.acceptsNewReplicas() ? ServerState.HEALTHY : ServerState.DECOMMISSIONING;
    }
    if (addressTaken) {
      return ServerState.LOST;
    }
    if (!liveness.isExpired(store, nowNanos)) {
      return ServerState.UNKNOWN;
    }
    if (inMaintenance) {
      return ServerState.MAINTENANCE_OFFLINE;
    }
    long repairAfterNanos = TimeUnit.MILLISECONDS.toNanos(maintenance.repairAfterMillis());
    return liveness.silentNanos(store, nowNanos) > repairAfterNanos
        ? ServerState.LOST
        : ServerState.OFFLINE;
  }

  /** Records the result of a copy order. */
  public void settled(StoreId store, SettledOrder order) {
    long now = clock.nanos();
    if (order.kind() == SettledOrder.Kind.COPIED) {
      copyFailures.copied(store);
    } else if (order.kind() == SettledOrder.Kind.NOT_COPIED) {
      if (isReadable(order.chunk(), now)) {
        copyFailures.failed(store, order.chunk(), now);
      } else {
        copyFailures.failedWithoutSource(store, order.chunk(), now);
      }
    }
  }

  /**
   * Whether a live chunkserver has a valid replica that is not suspect. A source reports an
   * unreadable replica immediately, whereas the copying chunkserver gives up only after several
   * attempts.
   */
  private boolean isReadable(ChunkId chunk, long nowNanos) {
    ChunkRow row = views.read(rows -> new ChunkIndex(rows).row(chunk));
    ChunkRow.Decision decision = row == null ? null : row.decision();
    return decision != null
        && decision.valid().stream()
            .anyMatch(each -> liveness.isLive(each, nowNanos) && !suspects.isSuspect(chunk, each));
  }

  public RepairSummary summary() {
    return round.summary();
  }

  /** Returns the stores that the last round counted on, and that have since fallen silent. */
  public List<StoreId> silentStores() {
    ReplicaCounts counts = round.replicaCounts();
    long now = clock.nanos();
    return counts == null
        ? List.of()
        : counts.readable().stream().filter(each -> !liveness.isFresh(each, now)).sorted().toList();
  }

  /**
   * Returns how many chunks depended on each chunkserver in the last round, or null before the
   * first round ends.
   */
  public @Nullable ReplicaCounts replicaCounts() {
    return round.replicaCounts();
  }

  public void end() {
    survivors.end();
    pendingCopies = new PendingCopies();
    round = newRound(maintenance, suspects);
    schedules.replaceAll((pass, ended) -> new RepairSchedule(clock.nanos()));
    leadership = new Leadership();
    copyFailures.clear();
  }
}
