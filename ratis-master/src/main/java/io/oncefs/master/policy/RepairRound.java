package io.oncefs.master.policy;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.ChunkTables.Copy;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.ChunkRow;
import io.oncefs.master.model.Command;
import io.oncefs.master.model.FileRow;
import io.oncefs.master.model.ServerRow;
import io.oncefs.master.policy.RepairPolicy.ServerState;
import io.oncefs.master.policy.RepairPolicy.Target;
import io.oncefs.master.tables.Cursor;
import io.oncefs.protocol.AdminState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Goes through the sealed chunks again and again, some at each call, and proposes what brings them
 * to where they should be: the worst first among those found so far, and those of servers that are
 * lost or leave are found first. What it remembers it can lose: the next round finds it again.
 */
public final class RepairRound {
  /** Of servers that are lost, looked at in one call beside the round. */
  private static final int LOST_PER_CALL = 500;

  private static final int DISMISSALS_MAX = 64;

  private final int arrivingMax;
  private final RepairBacklog backlog = new RepairBacklog();
  private final LostServerScan losses = new LostServerScan();
  private final AdminStateWatch dutyWatch = new AdminStateWatch();
  private @Nullable ChunkId next;
  private boolean amiss;
  private ReplicaCounts countingHoldings = new ReplicaCounts();
  private @Nullable ReplicaCounts holdings;
  private long moved;
  private RepairSummary counting = RepairSummary.NONE;
  private RepairSummary summary = RepairSummary.NONE;

  /**
   * Begins with the first chunk.
   *
   * @param arrivingMax copies one server makes at a time
   */
  public RepairRound(int arrivingMax) {
    this.arrivingMax = arrivingMax;
  }

  /**
   * The cluster at one moment.
   *
   * @param duties of the servers that are registered
   * @param transit is told what else moves
   * @param balance null if nothing is to be moved
   * @param refused copies that could not be made just now
   * @param doubted replicas that may be bad
   * @param seen whether the others of a chunk are known to be good, so that the replica there may
   *     go
   */
  public record View(
      RowSource rows,
      Map<StoreId, ServerRow> registered,
      Map<StoreId, ServerState> states,
      Map<StoreId, Target> targets,
      PendingCopies transit,
      Map<StoreId, AdminState> duties,
      @Nullable BalancePolicy balance,
      BiPredicate<StoreId, ChunkId> refused,
      BiPredicate<StoreId, ChunkId> doubted,
      BiPredicate<ChunkRow, StoreId> seen)
      implements RepairPolicy.Servers {
    @Override
    public ServerState state(StoreId store) {
      return states.getOrDefault(store, ServerState.GONE);
    }

    /** What a chunk of this file is in need of. */
    ReplicaNeed need(ChunkRow row, FileRow file) {
      return RepairPolicy.need(
          row, file.options().replication(), file.options().minimumReplicas(), this);
    }

    /** Servers that are to be emptied and are not said to be empty yet. */
    public Set<StoreId> leaving() {
      return duties.keySet().stream()
          .filter(each -> duties.get(each) == AdminState.LEAVING)
          .collect(Collectors.toSet());
    }

    /**
     * Whether a chunk that is sealed next, with all replicas it should have, may need something all
     * the same: one of them may be where it cannot stay. None is where a server was emptied, though
     * that may run on.
     */
    boolean isChanging() {
      return states.entrySet().stream()
          .filter(each -> duties.get(each.getKey()) != AdminState.LEFT)
          .map(Map.Entry::getValue)
          .anyMatch(each -> each != ServerState.GOOD && each != ServerState.GONE);
    }

    @Override
    public String rack(StoreId store) {
      ServerRow server = registered.get(store);
      return server == null ? "" : server.rack();
    }

    @Override
    public String chunkserver(StoreId store) {
      ServerRow server = registered.get(store);
      return server == null ? store.toString() : server.chunkserver();
    }

    @Override
    public double fullnessMin(StoreId store, ChunkId chunk) {
      Target target = targets.get(store);
      return target == null ? 0 : target.fullness(-transit.goingBytes(store, chunk));
    }

    /** Where the good servers stand. */
    private Set<String> racks() {
      return states.keySet().stream()
          .filter(each -> state(each) == ServerState.GOOD)
          .map(this::rack)
          .collect(Collectors.toSet());
    }

    @Override
    public boolean mayTake(StoreId store, ChunkId chunk) {
      return !refused.test(store, chunk);
    }

    @Override
    public boolean isDoubted(StoreId store, ChunkId chunk) {
      return doubted.test(store, chunk);
    }
  }

  /** How all of them stood when the last round ended. */
  public RepairSummary summary() {
    return summary.waiting(backlog.size()).moved(moved);
  }

  /** What depended on each server in the last round; null before its end. */
  public @Nullable ReplicaCounts holdings() {
    return holdings;
  }

  /** Whether the round has come to its end; the next call begins another one. */
  public boolean isComplete() {
    return next == null;
  }

  /** Whether every chunk of this round was where it should be, and nothing had to be logged. */
  public boolean isAllWell() {
    return !amiss;
  }

  /**
   * Looks at more chunks, one at least, and says what to log.
   *
   * @param enough asked after each with how many it has looked at
   */
  public List<Command> look(View view, IntPredicate enough) {
    List<Command> commands = new ArrayList<>(lostCopies(view));
    MovePlanner moves = new MovePlanner(view);
    findLost(view);
    scan(view, enough, moves, commands);
    plan(view, commands);
    if (!backlog.isUrgent() && !moves.plans().isEmpty()) {
      commands.add(new Command.PlanCopies(moves.plans()));
      moved += moves.plans().size();
    }
    amiss |= !commands.isEmpty() || view.isChanging();
    return commands;
  }

  /**
   * Copies that were ordered from a server that is silent now; one that is complete by the time the
   * command is applied stays, however few there are.
   */
  private static List<Command> lostCopies(View view) {
    List<Command> commands = new ArrayList<>();
    try (Cursor<Copy, Long> arriving = view.rows().rows(ChunkTables.ARRIVING).scan(null, null)) {
      while (commands.size() < DISMISSALS_MAX && arriving.next()) {
        Copy copy = arriving.key();
        ServerState state = view.state(copy.store());
        if (state == ServerState.AWAY
            || state == ServerState.RESTING_SILENT
            || state == ServerState.GONE) {
          commands.add(
              new Command.DismissReplica(
                  new ChunkId(copy.chunk()), copy.store(), Integer.MAX_VALUE));
        }
      }
    }
    return commands;
  }

  /** Chunks of lost servers do not wait until the round comes by. */
  private void findLost(View view) {
    ChunkIndex index = new ChunkIndex(view.rows());
    int room = Math.min(LOST_PER_CALL, backlog.room());
    for (ChunkId each : losses.step(view, room)) {
      ChunkRow row = index.existing(each);
      FileRow file = row.isRemoved() ? null : index.owner(row);
      if (file != null) {
        backlog.remember(each, view.need(row, file));
      }
    }
  }

  private void scan(View view, IntPredicate enough, MovePlanner moves, List<Command> commands) {
    if (next == null) {
      next = new ChunkId(1);
      amiss = false;
      counting = RepairSummary.NONE;
      countingHoldings = new ReplicaCounts();
      dutyWatch.begin(view);
    }
    dutyWatch.look(view);
    countingHoldings.look(view.states());
    ChunkIndex index = new ChunkIndex(view.rows());
    Set<String> racks = view.racks();
    int looked = 0;
    boolean goesOn = true;
    try (Cursor<ChunkId, ChunkRow> rows = view.rows().rows(ChunkTables.CHUNKS).scan(next, null)) {
      while (goesOn && rows.next()) {
        ChunkRow row = rows.value();
        FileRow file = row.isRemoved() ? null : index.owner(row);
        if (file != null) {
          count(view, row, file, racks);
          judge(view, row, file, moves, commands);
        }
        next = new ChunkId(row.id().value() + 1);
        goesOn = !enough.test(++looked);
      }
    }
    if (goesOn) {
      next = null;
      summary = counting;
      holdings = countingHoldings;
      emptied(view, commands);
    }
  }

  /**
   * Servers that were to be emptied when the round began, and are: nothing new goes there since, so
   * what was looked at first has not changed. That is not so if one was in service for a moment
   * meanwhile; so after any change of a duty it is left to the next round.
   */
  private void emptied(View view, List<Command> commands) {
    if (dutyWatch.mayHaveChanged()) {
      return;
    }
    for (StoreId each : view.leaving()) {
      if (countingHoldings.depending(each) == 0) {
        commands.add(new Command.AssignDuty(each, AdminState.LEFT, 0));
      }
    }
  }

  private void count(View view, ChunkRow row, FileRow file, Set<String> racks) {
    countingHoldings.add(row, file.options().minimumReplicas(), view);
    if (view.rows().rows(NamespaceTables.DETACHED).get(file.id()) == null) {
      countingHoldings.addReadable(row, view);
    }
    ChunkRow.Decision decision = row.decision();
    if (decision != null) {
      List<StoreId> good =
          decision.valid().stream().filter(each -> view.state(each) == ServerState.GOOD).toList();
      counting =
          counting.with(
              RepairPolicy.chunkservers(good, view),
              decision.valid().stream().map(view::state).filter(ReplicaCounts::isReadable).count(),
              file.options().replication(),
              RepairPolicy.isCrowded(good, file.options().replication(), racks, view));
    }
  }

  private void judge(
      View view, ChunkRow row, FileRow file, MovePlanner moves, List<Command> commands) {
    ChunkRow.Decision decision = row.decision();
    if (decision == null) {
      return;
    }
    ReplicaNeed need = view.need(row, file);
    amiss |= !(need instanceof ReplicaNeed.None);
    backlog.remember(row.id(), need);
    if (need instanceof ReplicaNeed.Dismissal dismissal
        && commands.size() < DISMISSALS_MAX
        && view.seen().test(row, dismissal.store())) {
      commands.add(
          new ChunkIndex(view.rows()).mayBeLonger(row, dismissal.store())
              ? new Command.SetAside(row.id(), dismissal.store())
              : new Command.DismissReplica(row.id(), dismissal.store(), dismissal.keep()));
      view.transit().goes(dismissal.store(), row.id(), decision.at().length());
    }
    if (need instanceof ReplicaNeed.None) {
      moves.plan(row, decision.at().length(), file.options().replication());
    }
  }

  private void plan(View view, List<Command> commands) {
    CopyPlanner planner = new CopyPlanner(view, arrivingMax);
    backlog.offer(planner::plan, planner::isFull);
    if (!planner.plans().isEmpty()) {
      commands.add(new Command.PlanCopies(planner.plans()));
    }
  }
}
