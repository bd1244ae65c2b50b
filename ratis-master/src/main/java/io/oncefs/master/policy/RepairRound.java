package io.oncefs.master.policy;

import io.oncefs.common.ChunkId;
import io.oncefs.common.CopySlots;
import io.oncefs.common.StoreId;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.chunks.ChunkTables.ReplicaKey;
import io.oncefs.master.core.chunks.OffGoalChunks;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.policy.RepairPolicy.ServerState;
import io.oncefs.master.policy.RepairPolicy.Target;
import io.oncefs.master.tables.Cursor;
import io.oncefs.protocol.cluster.AdminState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the sealed chunks in repeated passes, a few in each call, and proposes the commands that
 * restore their replication. The most urgent chunks found so far come first, and the chunks of lost
 * or decommissioning chunkservers are found first. Losing this state is harmless, because the next
 * pass rebuilds it.
 *
 * <p>While the index of off-goal chunks is trusted, the quick pass counts and repairs. The full
 * pass then only balances, counts the problems of racks, and audits the index. Otherwise the full
 * pass does everything.
 */
public final class RepairRound {
  /** The most chunks of lost chunkservers that one call scans in addition to the passes. */
  private static final int LOST_PER_CALL = 500;

  /** Each copy ends with a dismissal, so a step allows about as many of both. */
  private static final int DISMISSALS_MAX = 500;

  /** The kinds of passes. One of each may be in progress. */
  public enum Pass {
    /** Reads only the chunks in doubt. */
    QUICK,
    /** Reads all chunks. */
    FULL
  }

  private final int copiesMax;
  private final Supplier<Stream<ChunkId>> suspects;
  private final Consumer<ChunkId> onIndexError;
  private final RepairBacklog backlog = new RepairBacklog();
  private final LostServerScan lostServerScan = new LostServerScan();
  private final Queue<ChunkId> toRevisit = new ArrayDeque<>();
  private final Map<Pass, ChunkPass> running = new EnumMap<>(Pass.class);
  private final Set<Pass> foundProblem = EnumSet.noneOf(Pass.class);
  private @Nullable ReplicaCounts replicaCounts;
  private RepairSummary summary = RepairSummary.NONE;
  private long moved;

  /** The unfinished pass that will supply the next counts, if there is one. */
  private @Nullable ChunkPass counting;

  /** The result of the last full pass; null before the first one ends. */
  private @Nullable RepairSummary audit;

  /** The chunks about which the index was wrong, in the running full pass and in the last one. */
  private long newIndexErrors;

  private long indexErrors;

  /**
   * Starts at the first chunk.
   *
   * @param copiesMax the most copies of large chunks that one chunkserver makes at a time
   * @param suspects returns the chunks that have a suspect replica
   * @param onIndexError receives the first chunk of each full pass about which the index is wrong
   */
  public RepairRound(
      int copiesMax, Supplier<Stream<ChunkId>> suspects, Consumer<ChunkId> onIndexError) {
    this.onIndexError = onIndexError;
    this.copiesMax = copiesMax;
    this.suspects = suspects;
  }

  /**
   * Describes the cluster at one point in time.
   *
   * @param slots weighs the copies that the targets make
   * @param pendingCopies records the moves and removals that are ordered
   * @param adminStates the admin states of the registered chunkservers
   * @param balance null if no replica may be moved
   * @param inBackoff whether a copy has failed recently
   * @param suspect whether a replica may be bad
   * @param mayRemove whether a chunk's other replicas are known to be good, so that this one may be
   *     removed
   */
  public record View(
      RowSource rows,
      Map<StoreId, ServerRow> registered,
      Map<StoreId, ServerState> states,
      Map<StoreId, Target> targets,
      CopySlots slots,
      PendingCopies pendingCopies,
      Map<StoreId, AdminState> adminStates,
      @Nullable BalancePolicy balance,
      BiPredicate<StoreId, ChunkId> inBackoff,
      BiPredicate<StoreId, ChunkId> suspect,
      BiPredicate<ChunkRow, StoreId> mayRemove)
      implements RepairPolicy.Servers {
    @Override
    public ServerState state(StoreId store) {
      return states.getOrDefault(store, ServerState.LOST);
    }

    /** Returns the next action for a chunk of this file. */
    ReplicaNeed need(ChunkRow row, FileRow file) {
      return RepairPolicy.need(
          row, file.options().replication(), file.options().minimumReplicas(), this);
    }

    /** Returns the stores that are being decommissioned. */
    public Set<StoreId> leaving() {
      return adminStates.keySet().stream()
          .filter(each -> adminStates.get(each) == AdminState.LEAVING)
          .collect(Collectors.toSet());
    }

    /**
     * Whether a newly sealed chunk may need repair despite having all its replicas, because a
     * chunkserver is in a transient state. Decommissioned chunkservers hold no replicas and are
     * ignored, even if they still run.
     */
    boolean isChanging() {
      return states.entrySet().stream()
          .filter(each -> adminStates.get(each.getKey()) != AdminState.LEFT)
          .map(Map.Entry::getValue)
          .anyMatch(each -> each != ServerState.HEALTHY && each != ServerState.LOST);
    }

    @Override
    public String rack(StoreId store) {
      ServerRow server = registered.get(store);
      return server == null ? "" : server.rackOrHost();
    }

    @Override
    public String chunkserver(StoreId store) {
      ServerRow server = registered.get(store);
      return server == null ? store.toString() : server.chunkserver();
    }

    @Override
    public double fullnessMin(StoreId store, ChunkId chunk) {
      Target target = targets.get(store);
      return target == null ? 0 : target.fullness(-pendingCopies.outgoingBytes(store, chunk));
    }

    /** Returns the racks of the healthy chunkservers. */
    Racks racks() {
      return new Racks(
          states.keySet().stream().filter(each -> state(each) == ServerState.HEALTHY).toList(),
          this);
    }

    @Override
    public boolean mayTake(StoreId store, ChunkId chunk) {
      return !inBackoff.test(store, chunk);
    }

    @Override
    public boolean isSuspect(StoreId store, ChunkId chunk) {
      return suspect.test(store, chunk);
    }
  }

  /**
   * Returns the state of the chunks as of the last complete passes. A pass can take long, so the
   * chunks at risk that it finds count at once.
   */
  public RepairSummary summary() {
    RepairSummary counted = summary;
    if (counting != null && replicaCounts != null && !counting.isPremature()) {
      counted = summary.raisedTo(counting.summary());
    }
    return counted
        .withAudit(audit, Math.max(indexErrors, newIndexErrors))
        .withProgress(backlog.size(), moved);
  }

  /**
   * Returns how many chunks depended on each chunkserver in the last pass, or null before the first
   * pass ends.
   */
  public @Nullable ReplicaCounts replicaCounts() {
    return replicaCounts;
  }

  /**
   * Whether a quick pass may run: the index is complete, and the audit has found no error in it.
   */
  public boolean trustsIndex(RowSource rows) {
    return indexErrors == 0 && newIndexErrors == 0 && OffGoalChunks.isComplete(rows);
  }

  /** Whether a pass has ended. Its next step then starts a new one. */
  public boolean isComplete(Pass pass) {
    return !running.containsKey(pass);
  }

  /** Whether the latest pass of a kind found no problem and proposed no command. */
  public boolean isClean(Pass pass) {
    return !foundProblem.contains(pass);
  }

  /**
   * Continues some passes, and returns the commands to propose.
   *
   * @param passes those that are due; a quick one ends at once unless the index is trusted
   * @param enough called after each chunk with the number that its pass has read in this step; that
   *     pass pauses when it returns true
   */
  public List<Command> step(View view, Set<Pass> passes, IntPredicate enough) {
    List<Command> commands = new ArrayList<>(cancelCopiesToOfflineServers(view));
    MovePlanner moves = new MovePlanner(view);
    findLost(view);
    revisit(view, commands);
    boolean trusted = trustsIndex(view.rows());
    if (!trusted) {
      running.remove(Pass.QUICK);
    } else if (passes.contains(Pass.QUICK)) {
      new Step(Pass.QUICK, true, view, moves, commands).run(enough);
    }
    if (passes.contains(Pass.FULL)) {
      new Step(Pass.FULL, !trusted, view, moves, commands).run(enough);
    }
    plan(view, commands);
    if (!backlog.isUrgent() && !moves.plans().isEmpty()) {
      commands.add(new Command.PlanCopies(moves.plans()));
      moved += moves.plans().size();
    }
    if (!commands.isEmpty() || view.isChanging()) {
      foundProblem.addAll(passes);
    }
    return commands;
  }

  /**
   * Cancels the copies whose destinations are offline. A copy that is complete by the time the
   * command is applied stays, because the command allows no valid replica to be removed.
   */
  private static List<Command> cancelCopiesToOfflineServers(View view) {
    List<Command> commands = new ArrayList<>();
    try (Cursor<ReplicaKey, Long> arriving =
        view.rows().rows(ChunkTables.ARRIVING).scan(null, null)) {
      while (commands.size() < DISMISSALS_MAX && arriving.next()) {
        ReplicaKey key = arriving.key();
        ServerState state = view.state(key.store());
        if (state == ServerState.OFFLINE
            || state == ServerState.MAINTENANCE_OFFLINE
            || state == ServerState.LOST) {
          commands.add(
              new Command.DismissReplica(new ChunkId(key.chunk()), key.store(), Integer.MAX_VALUE));
        }
      }
    }
    return commands;
  }

  /**
   * Adds the chunks of lost chunkservers to the backlog, without waiting for the round to reach
   * them.
   */
  private void findLost(View view) {
    ChunkIndex index = new ChunkIndex(view.rows());
    int limit = Math.min(LOST_PER_CALL, backlog.remainingCapacity());
    for (ChunkId each : lostServerScan.step(view, limit)) {
      backlog.update(each, need(view, index.existing(each)));
    }
  }

  private static ReplicaNeed need(View view, ChunkRow row) {
    ChunkIndex index = new ChunkIndex(view.rows());
    FileRow file = row.isRemoved() ? null : index.owner(row);
    if (file != null) {
      return view.need(row, file);
    }
    return row.isFragment()
        ? new StripePolicy(index.stripeOf(row), view).need(row)
        : new ReplicaNeed.None();
  }

  /** Makes the next step look at a sealed chunk, because one of its replicas may now be removed. */
  public void revisit(ChunkId chunk) {
    toRevisit.add(chunk);
  }

  private void revisit(View view, List<Command> commands) {
    while (commands.size() < DISMISSALS_MAX && !toRevisit.isEmpty()) {
      ChunkRow row = new ChunkIndex(view.rows()).row(toRevisit.remove());
      if (row != null) {
        handle(view, row, need(view, row), commands);
      }
    }
  }

  /** One step of one pass. */
  private final class Step implements ChunkPass.Visitor {
    private final Pass kind;
    private final boolean repairs;
    private final View view;
    private final MovePlanner moves;
    private final List<Command> commands;

    /**
     * @param repairs whether this pass orders repairs, and supplies the counts of health
     */
    Step(Pass kind, boolean repairs, View view, MovePlanner moves, List<Command> commands) {
      this.kind = kind;
      this.repairs = repairs;
      this.view = view;
      this.moves = moves;
      this.commands = commands;
    }

    void run(IntPredicate enough) {
      ChunkPass pass = running.get(kind);
      if (pass == null) {
        pass = new ChunkPass(kind == Pass.FULL ? PassScope.ALL : PassScope.inDoubt(view), view);
        running.put(kind, pass);
        foundProblem.remove(kind);
      }
      boolean complete = pass.step(view, suspects, enough, this);
      if (repairs) {
        counting = complete ? null : pass;
      }
      if (complete) {
        running.remove(kind);
        finish(pass);
      }
    }

    private void finish(ChunkPass pass) {
      if (kind == Pass.FULL) {
        audit = pass.summary();
        indexErrors = newIndexErrors;
        newIndexErrors = 0;
      }
      if ((repairs || indexErrors > 0) && !pass.isPremature()) {
        summary = pass.summary();
        replicaCounts = pass.counts();
        pass.emptied(view)
            .forEach(each -> commands.add(new Command.AssignDuty(each, AdminState.LEFT, 0)));
      }
    }

    @Override
    public void onChunk(ChunkRow row, FileRow file) {
      if (visit(row, view.need(row, file)) && !row.replicas().isEmpty()) {
        moves.plan(row, file.options().replication(), store -> true);
      }
    }

    @Override
    public void onFragment(ChunkRow row, StripePolicy policy, boolean crowded) {
      // One fragment of a stripe moves at a time, so that no two choose the same chunkserver or
      // rack.
      if (visit(row, policy.need(row))
          && policy.isAtRest()
          && moves.plans().stream().noneMatch(each -> policy.stripe().contains(each.chunk()))) {
        if (crowded) {
          moves.planSpreading(row, store -> policy.spreads(row, store));
        } else {
          moves.plan(row, 1, store -> policy.admitsMove(row, store));
        }
      }
    }

    /** Returns whether this pass may move one of the row's replicas. */
    private boolean visit(ChunkRow row, ReplicaNeed need) {
      if (repairs) {
        handle(view, row, need, commands);
      }
      if (kind == Pass.FULL && OffGoalChunks.isWrongAbout(view.rows(), row)) {
        onIndexError(row);
      }
      if (!(need instanceof ReplicaNeed.None)) {
        foundProblem.add(kind);
      }
      return kind == Pass.FULL && need instanceof ReplicaNeed.None;
    }

    private void onIndexError(ChunkRow row) {
      foundProblem.add(kind);
      if (newIndexErrors++ == 0) {
        onIndexError.accept(row.id());
      }
    }
  }

  /** Acts on the need of a sealed chunk. */
  private void handle(View view, ChunkRow row, ReplicaNeed need, List<Command> commands) {
    backlog.update(row.id(), need);
    if (need instanceof ReplicaNeed.Dismissal dismissal
        && commands.size() < DISMISSALS_MAX
        && view.mayRemove().test(row, dismissal.store())) {
      commands.add(
          new ChunkIndex(view.rows()).mayBeLonger(row, dismissal.store())
              ? new Command.SetAside(row.id(), dismissal.store())
              : new Command.DismissReplica(row.id(), dismissal.store(), dismissal.keep()));
      view.pendingCopies().addOutgoing(dismissal.store(), row.id(), row.sealedLength());
    }
  }

  private void plan(View view, List<Command> commands) {
    CopyPlanner planner = new CopyPlanner(view, copiesMax);
    backlog.offer(planner::plan, planner::isFull);
    if (!planner.plans().isEmpty()) {
      commands.add(new Command.PlanCopies(planner.plans()));
    }
  }
}
