package io.oncefs.master.leader.replication;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.MaintenanceSettings;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.ChunkTables.Copy;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.servers.ServerList;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.ServerRow;
import io.oncefs.master.policy.BalancePolicy;
import io.oncefs.master.policy.CopyFailures;
import io.oncefs.master.policy.HeartbeatReport;
import io.oncefs.master.policy.Liveness;
import io.oncefs.master.policy.PendingCopies;
import io.oncefs.master.policy.RepairPolicy.ServerState;
import io.oncefs.master.policy.RepairPolicy.Target;
import io.oncefs.master.policy.RepairRound;
import io.oncefs.master.policy.RepairSchedule;
import io.oncefs.master.policy.RepairSummary;
import io.oncefs.master.policy.ReplicaCounts;
import io.oncefs.protocol.AdminState;
import io.oncefs.protocol.MasterRequest.SettledOrder;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Brings every sealed chunk to its replication factor. It runs continuously on the leader, one step
 * at a time.
 */
public final class ReplicationMonitor {
  /** Looked at in one step, at most. */
  private static final int CHUNKS_PER_STEP = 4_000;

  /** And at least, however slow the machine. */
  private static final int CHUNKS_PER_STEP_MIN = 100;

  /** For so long a step looks at chunks, at most: every change and every seal waits behind it. */
  private static final long SCAN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(3);

  /** A step whose time was up goes on after so many times as long as it took. */
  private static final int REST = 7;

  private static final long REST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  private static final int ARRIVING_COUNTED_MAX = 100_000;

  private final MaintenanceSettings upkeep;
  private final Proposer proposer;
  private final TableViews views;
  private final Liveness liveness;
  private final EventLoop loop;
  private final Clock clock;
  private final Spare seen;
  private final BiPredicate<ChunkId, StoreId> doubted;
  private final CopyFailures refusals = new CopyFailures();
  private PendingCopies transit = new PendingCopies();
  private RepairRound round;
  private RepairSchedule pace;
  private Reign reign = new Reign();

  /** Whether the other replicas of a chunk are good enough for this store's to go. */
  public interface Spare {
    boolean isSeen(RowSource rows, ChunkRow row, StoreId leaving);
  }

  /** From one begin to its end: answers that come later are about another one. */
  private static final class Reign {
    private int underWay;
    private boolean resting;
  }

  /**
   * @param seen whether a replica can be let go of
   * @param doubted whether something speaks against the replica there
   */
  public ReplicationMonitor(
      MaintenanceSettings upkeep,
      Proposer proposer,
      TableViews views,
      Liveness liveness,
      EventLoop loop,
      Clock clock,
      Spare seen,
      BiPredicate<ChunkId, StoreId> doubted) {
    this.upkeep = upkeep;
    this.proposer = proposer;
    this.views = views;
    this.liveness = liveness;
    this.loop = loop;
    this.clock = clock;
    this.seen = seen;
    this.doubted = doubted;
    this.round = new RepairRound(upkeep.copiesPerServer());
    this.pace = new RepairSchedule(clock.nanos());
  }

  /** To be called every few hundred milliseconds. */
  public void tick() {
    long now = clock.nanos();
    Reign mine = reign;
    if (mine.underWay > 0 || mine.resting || !(pace.isUnderWay() || pace.isToBeAsked(now))) {
      return;
    }
    List<Command> commands = views.look(rows -> step(rows, now));
    // What comes of them shows in the tables; the next step looks there.
    mine.underWay = commands.size();
    commands.forEach(each -> proposer.propose(each, answer -> mine.underWay--));
    long took = clock.nanos() - now;
    if (took >= SCAN_NANOS_MAX && pace.isUnderWay()) {
      mine.resting = true;
      loop.after(Math.min(REST * took, REST_NANOS_MAX), () -> goOn(mine));
    }
  }

  private void goOn(Reign rested) {
    rested.resting = false;
    if (rested == reign) {
      tick();
    }
  }

  /** What a round finds is the same as long as these are, but for what ages. */
  private record Grounds(
      long serverChanges,
      long sealedChanges,
      Map<StoreId, ServerState> states,
      Set<StoreId> leaving,
      boolean balancing,
      boolean uneven) {}

  private List<Command> step(RowSource rows, long now) {
    RepairRound.View view = view(rows, now);
    BalancePolicy balance = view.balance();
    if (!pace.isUnderWay()) {
      pace.begin(
          now,
          new Grounds(
              Counters.read(rows, Counter.SERVER_CHANGES),
              Counters.read(rows, Counter.SEALED_CHANGES),
              view.states(),
              view.leaving(),
              balance != null,
              balance != null && balance.isUneven()));
    }
    if (!pace.isUnderWay()) {
      return List.of();
    }
    long untilNanos = clock.nanos() + SCAN_NANOS_MAX;
    List<Command> commands =
        round.look(
            view,
            looked ->
                looked == CHUNKS_PER_STEP
                    || (looked >= CHUNKS_PER_STEP_MIN && clock.nanos() - untilNanos >= 0));
    if (round.isComplete()) {
      pace.end(now, round.isAllWell());
    }
    return commands;
  }

  private RepairRound.View view(RowSource rows, long nowNanos) {
    transit.look(rows, liveness, nowNanos);
    Map<StoreId, ServerRow> registered = new LinkedHashMap<>();
    Set<String> taken = new HashSet<>();
    ServerList roster = views.roster(rows);
    for (ServerRow each : roster.servers()) {
      registered.put(each.store(), each);
      if (liveness.isLive(each.store(), nowNanos)) {
        taken.add(each.address());
      }
    }
    Map<StoreId, Integer> arriving = new HashMap<>();
    Scans.keys(rows.rows(ChunkTables.ARRIVING).scan(null, null), ARRIVING_COUNTED_MAX)
        .forEach((Copy copy) -> arriving.merge(copy.store(), 1, Integer::sum));
    Map<StoreId, ServerState> states = new HashMap<>();
    Map<StoreId, Target> targets = new LinkedHashMap<>();
    Map<StoreId, AdminState> duties = new HashMap<>();
    for (ServerRow each : registered.values()) {
      AdminState duty = roster.duty(each.store()).at(proposer.ledMillis());
      states.put(each.store(), state(each.store(), taken.contains(each.address()), duty, nowNanos));
      duties.put(each.store(), duty);
      HeartbeatReport beat = liveness.lastBeat(each.store());
      if (beat != null && duty.acceptsNewReplicas() && liveness.isTrusted(each, nowNanos)) {
        targets.put(
            each.store(),
            new Target(
                each.store(),
                each.rack(),
                beat.freeBytes(),
                beat.capacityBytes(),
                arriving.getOrDefault(each.store(), 0)));
      }
    }
    return new RepairRound.View(
        rows,
        registered,
        states,
        targets,
        transit,
        duties,
        balance(rows, targets),
        (store, chunk) -> !refusals.mayTake(store, chunk, nowNanos),
        (store, chunk) -> doubted.test(chunk, store),
        (row, leaving) -> seen.isSeen(rows, row, leaving) && isHeard(row, states, nowNanos));
  }

  /**
   * Whether all good replicas are on servers that were heard of just now. One that died within its
   * lease counts as good still: nothing is taken away on its account.
   */
  private boolean isHeard(ChunkRow row, Map<StoreId, ServerState> states, long nowNanos) {
    ChunkRow.Decision decision = row.decision();
    return decision != null
        && decision.valid().stream()
            .filter(each -> states.get(each) == ServerState.GOOD)
            .allMatch(each -> liveness.isFresh(each, nowNanos));
  }

  private @Nullable BalancePolicy balance(RowSource rows, Map<StoreId, Target> targets) {
    return Counters.read(rows, Counter.BALANCING_OFF) > 0 || transit.isFull()
        ? null
        : new BalancePolicy(targets, transit, upkeep.balanceThreshold());
  }

  /**
   * A silent server is taken for lost after a while; at once if another store answers in its place,
   * and not before the end of its maintenance. None is silent before this node has listened for a
   * lease: a node that has just started or stood still has missed what they said.
   *
   * @param taken whether a server that is live has its address
   */
  private ServerState state(StoreId store, boolean taken, AdminState duty, long nowNanos) {
    boolean resting = duty == AdminState.MAINTENANCE;
    if (liveness.isLive(store, nowNanos)) {
      return resting
          ? ServerState.RESTING
          : duty.acceptsNewReplicas() ? ServerState.GOOD : ServerState.LEAVING;
    }
    if (taken) {
      return ServerState.GONE;
    }
    if (!liveness.isExpired(store, nowNanos)) {
      return ServerState.UNHEARD;
    }
    if (resting) {
      return ServerState.RESTING_SILENT;
    }
    long patience = TimeUnit.MILLISECONDS.toNanos(upkeep.repairAfterMillis());
    return liveness.silentNanos(store, nowNanos) > patience ? ServerState.GONE : ServerState.AWAY;
  }

  /** A server said what came of a copy. */
  public void settled(StoreId store, SettledOrder order) {
    long now = clock.nanos();
    if (order.kind() == SettledOrder.Kind.COPIED) {
      refusals.copied(store);
    } else if (order.kind() == SettledOrder.Kind.NOT_COPIED) {
      if (isReadable(order.chunk(), now)) {
        refusals.refused(store, order.chunk(), now);
      } else {
        refusals.foundNothing(store, order.chunk(), now);
      }
    }
  }

  /**
   * Whether a live server has a valid replica that nothing speaks against. A server whose replica
   * does not read says so at once, and who copies it gives up only after several tries.
   */
  private boolean isReadable(ChunkId chunk, long nowNanos) {
    ChunkRow row = views.look(rows -> new ChunkIndex(rows).row(chunk));
    ChunkRow.Decision decision = row == null ? null : row.decision();
    return decision != null
        && decision.valid().stream()
            .anyMatch(each -> liveness.isLive(each, nowNanos) && !doubted.test(chunk, each));
  }

  public RepairSummary summary() {
    return round.summary();
  }

  /** What depended on each server when all chunks were looked at last; null before that. */
  public @Nullable ReplicaCounts holdings() {
    return round.holdings();
  }

  public void end() {
    transit = new PendingCopies();
    round = new RepairRound(upkeep.copiesPerServer());
    pace = new RepairSchedule(clock.nanos());
    reign = new Reign();
    refusals.clear();
  }
}
