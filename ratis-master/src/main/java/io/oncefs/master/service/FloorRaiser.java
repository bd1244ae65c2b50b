package io.oncefs.master.service;

import io.oncefs.common.Checks;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.context.Proposer;
import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.LevelFloor;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.service.ServerLevels.Obstacles;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.cluster.FeatureLevel;
import java.util.List;
import java.util.Locale;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the cluster to the {@link LevelFloor} before an elected master begins to lead. A new
 * cluster gets the newest level, unless a master lacks it. Used on the master's loop.
 *
 * <pre>
 * state      event                          next
 * idle       elected, at the floor          leads
 * idle       elected, below the floor       checking
 * checking   a master is too old            waiting
 * checking   no master is too old           proposing
 * proposing  the raise is applied           leads
 * proposing  the proposal has failed        waiting
 * waiting    a tick                         checking
 * any        the leadership is lost         idle
 * </pre>
 *
 * <p>A master that does not answer does not delay the raise, because a majority must be enough to
 * start a cluster. If it returns with too old a version, it stops without changing its data.
 */
final class FloorRaiser {
  private static final Logger LOG = LoggerFactory.getLogger(FloorRaiser.class);

  private final ServerLevels servers;
  private final TableViews views;
  private final Proposer proposer;
  private final LongConsumer lead;

  /** Null unless this master was elected, and has yet to lead. */
  private @Nullable Election election;

  private volatile boolean reached;
  private volatile String obstacle = "";

  /**
   * @param proposer not that of the leader's other work, which must not propose before the raise
   * @param lead begins to lead in a term
   */
  FloorRaiser(ServerLevels servers, TableViews views, Proposer proposer, LongConsumer lead) {
    this.servers = servers;
    this.views = views;
    this.proposer = proposer;
    this.lead = lead;
    this.reached = views.read(LevelFloor::isReached);
  }

  /** Whether this master is known to have applied the raise. Thread-safe. */
  boolean hasReached() {
    return reached;
  }

  /** Says which masters keep this one from raising the level; empty if none does. Thread-safe. */
  String obstacle() {
    return obstacle;
  }

  /** Returns the refusal of a client's request, or null if the tables are at the floor. */
  @Nullable Failed refusal() {
    if (isReachedNow()) {
      return null;
    }
    return obstacle.isEmpty()
        ? new Failed(Failed.Code.UNAVAILABLE, "the leader has yet to raise the feature level")
        : new Failed(Failed.Code.UPGRADE_REQUIRED, obstacle);
  }

  /** Call it once this master has applied everything that earlier leaders logged. */
  void onElected(long term) {
    election = new Election(term);
    proposer.begin(views.read(rows -> Counters.read(rows, Counter.CLUSTER_TIME_MILLIS)));
    tick();
  }

  /** Ends the attempts of the current term. */
  void end() {
    election = null;
    obstacle = "";
    proposer.end();
  }

  /** Takes the next step. Call it every few hundred milliseconds. */
  void tick() {
    Election current = election;
    boolean atFloor = isReachedNow();
    if (current != null && atFloor) {
      end();
      lead.accept(current.term);
    } else if (current != null && !current.busy) {
      current.check(
          views.read(
              rows -> LevelFloor.isNew(rows) ? FeatureLevel.LATEST : LevelFloor.target(rows)));
    }
  }

  private boolean isReachedNow() {
    if (!reached && views.read(LevelFloor::isReached)) {
      reached = true;
    }
    return reached;
  }

  /** The attempts of one term. */
  private final class Election {
    private final long term;

    /** Whether a check or a proposal is in flight. */
    private boolean busy;

    Election(long term) {
      this.term = term;
    }

    void check(FeatureLevel level) {
      busy = true;
      servers.checkMasters(level, found -> onChecked(level, found.outdated()));
    }

    private void onChecked(FeatureLevel level, List<String> outdated) {
      Checks.invariant(busy, "the masters were checked twice");
      if (election != this) {
        return;
      }
      FeatureLevel needed = views.read(LevelFloor::target);
      if (outdated.isEmpty()) {
        obstacle = "";
        proposer.propose(new Command.RaiseFeatureLevel(level), result -> onProposed(level, result));
      } else if (level != needed) {
        check(needed);
      } else {
        waitFor(level, outdated);
      }
    }

    private void waitFor(FeatureLevel level, List<String> outdated) {
      String found =
          String.format(
              Locale.ROOT,
              "this version serves a cluster only from feature level %d on: %s",
              level.number(),
              new Obstacles(outdated, List.of()).describe());
      if (!found.equals(obstacle)) {
        LOG.warn("{}", found);
      }
      obstacle = found;
      busy = false;
    }

    private void onProposed(FeatureLevel level, ProposalResult result) {
      busy = false;
      if (result instanceof ProposalResult.Applied) {
        LOG.info("the cluster is at feature level {}", level.number());
        tick();
      }
    }
  }
}
