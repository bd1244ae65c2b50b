package io.oncefs.ops.sim.mirror;

import io.oncefs.client.core.Failure;
import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.client.mirror.SiteSwitch;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.common.Checks;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.model.row.MirrorRow;
import io.oncefs.ops.sim.actor.Disruption;
import io.oncefs.ops.sim.actor.SwitchableWorkload;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.cluster.SimNode;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.runtime.FaultHandler;
import io.oncefs.runtime.sim.SimHost;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Switches the directory of a running workload to a second cluster and back, while both have
 * faults. A switchover loses nothing, so all checks of that workload apply to what it did at both
 * sites.
 */
public final class LiveSwitchover extends Disruption {
  private static final long SECOND = 1_000_000_000L;
  private static final long COMMAND_TIMEOUT_NANOS = 5 * SECOND;
  private static final int FIRST_COPY_SECONDS_MAX = 60;

  /** The first three states repeat for the way back. */
  private enum State {
    /** The workload writes to the source, and the target follows. */
    FOLLOWING,
    /** The operator repeats the command until the target is writable. */
    SWITCHING,
    /** The workload has moved, and the old source is becoming the mirror. */
    REVERSING,
    COMPLETE
  }

  /** A site, with the mirror into it. */
  private record Site(SiteTree tree, SimClient operator, SimMirror mirror) {}

  private final SwitchableWorkload workload;
  private final FaultHandler faults;
  private final SplittableRandom random;
  private final MirrorSettings settings;
  private final SwitchOracle oracle;
  private Site source;
  private Site target;
  private State state = State.FOLLOWING;

  /** When the operator next starts the command, after killing its last process. */
  private long dueNanos;

  private @Nullable SimHost command;
  private @Nullable Failure refusal;

  /**
   * @param second a cluster that has not started
   */
  public LiveSwitchover(
      SwitchableWorkload workload, SimCluster second, Run run, FaultHandler faults) {
    super(workload.cluster, run);
    this.workload = workload;
    this.faults = faults;
    this.random = cluster.scheduler.random();
    this.settings =
        new MirrorSettings(
            workload.root,
            workload.root,
            0,
            false,
            1 + random.nextInt(20),
            30 * SECOND,
            CheckedMirror.anyPatience(random));
    this.source = createSite(cluster, second);
    this.target = createSite(second, cluster);
    this.oracle =
        new SwitchOracle(List.of(source.tree(), target.tree()), cluster.coverage().counts(), run);
  }

  private Site createSite(SimCluster own, SimCluster other) {
    SimMirror mirror = new SimMirror(other, own, settings, run, faults);
    // A process ends with a failure while its target is the writable site.
    mirror.allowGivingUp();
    return new Site(new SiteTree(own, workload.root), own.addClient(() -> {}), mirror);
  }

  @Override
  public void setUp(SimClient client) {
    target.tree().cluster().start();
    source.operator().start();
    target.operator().start();
    target.mirror().start(0);
    for (int seconds = 0; !isFollowing(); seconds++) {
      Checks.invariant(
          seconds < FIRST_COPY_SECONDS_MAX, "the first copy does not end: %s", describe());
      run.stepFor(SECOND, "the first copy");
    }
    source.mirror().start(0);
    oracle.start();
    workload.extendTo(target.tree().cluster());
    follow();
  }

  private boolean isFollowing() {
    MirrorRow row = target.tree().mirror();
    return row != null
        && MirrorIndex.inherits(row)
        && target.tree().isIn(Phase.FOLLOWING)
        && row.stage() == SwitchStage.NONE;
  }

  @Override
  public boolean advance() {
    State before = state;
    if (!target.tree().isWritable()) {
      target.mirror().startIfEnded();
    }
    switch (state) {
      case FOLLOWING, SWITCHING -> {
        if (target.tree().isWritable()) {
          moveWorkload();
        } else if (cluster.scheduler.nowNanos() >= dueNanos) {
          startCommand();
        }
      }
      case REVERSING -> {
        if (isFollowing()) {
          onReversed();
        }
      }
      case COMPLETE -> {}
    }
    return state != before;
  }

  private void follow() {
    state = State.FOLLOWING;
    dueNanos = cluster.scheduler.nowNanos() + random.nextLong(SECOND / 2, 3 * SECOND);
  }

  /** Every third process is killed early, at any of its steps. */
  private void startCommand() {
    killCommand();
    state = State.SWITCHING;
    dueNanos =
        cluster.scheduler.nowNanos()
            + (random.nextInt(3) == 0 ? random.nextLong(SECOND) : 2 * COMMAND_TIMEOUT_NANOS);
    command = new SimHost(cluster.scheduler, faults);
    var _ =
        new SiteSwitch(settings, command, source.operator().session(), target.operator().session())
            .switchover(COMMAND_TIMEOUT_NANOS, line -> {})
            .whenComplete((done, thrown) -> {
              if (thrown != null) {
                run.guarded(() -> onRefused(OperationFailed.failureOf(thrown)));
              }
            });
  }

  private void onRefused(Failure failure) {
    refusal = failure;
    dueNanos = cluster.scheduler.nowNanos();
  }

  private void killCommand() {
    if (command != null) {
      command.kill();
      command = null;
    }
  }

  private void moveWorkload() {
    killCommand();
    Site promoted = target;
    target = source;
    source = promoted;
    workload.moveTo(source.tree().cluster());
    state = State.REVERSING;
  }

  private void onReversed() {
    if (source.tree().cluster() == cluster) {
      state = State.COMPLETE;
    } else {
      follow();
    }
  }

  @Override
  public boolean isComplete() {
    return state == State.COMPLETE;
  }

  @Override
  public String describe() {
    return "the switchover of "
        + workload.root
        + " is "
        + state
        + (refusal == null ? "" : "; last refusal: " + refusal)
        + "; mirror process: "
        + target.mirror().state();
  }

  /** Stops the second cluster. */
  @Override
  public void settle(SimClient client) {
    source.mirror().stop();
    target.mirror().stop();
    target.tree().cluster().masters.forEach(each -> each.brokenInvariants().forEach(run::anomaly));
    target.tree().cluster().allNodes().forEach(SimNode::kill);
  }

  @Override
  public void deleteAll(SimClient client) {}
}
