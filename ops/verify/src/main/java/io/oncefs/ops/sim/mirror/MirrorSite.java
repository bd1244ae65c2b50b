package io.oncefs.ops.sim.mirror;

import io.oncefs.client.core.Failure;
import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.cluster.SimNode;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.ops.sim.nemesis.Nemesis;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.MirrorStatus.Phase;
import io.oncefs.protocol.MirrorStep;
import io.oncefs.runtime.FaultHandler;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * The second cluster of a simulation, with two mirror processes and faults of its own. In half of
 * the runs it is promoted at a random moment. In the others it must first become equal to the
 * source.
 */
public final class MirrorSite {
  private static final long SECOND = 1_000_000_000L;
  private static final String ROOT = "/copy";
  private static final int WAIT_SECONDS_MAX = 200;

  public final SimCluster target;
  public final Nemesis nemesis;
  private final ActorWorkload.Run run;
  private final SplittableRandom random;
  private final MirrorOracle oracle;
  private final List<SimMirror> processes;
  private final SimClient operator;
  private final SteadyWriter steady;
  private final boolean promotesEarly;
  private boolean promoting;

  public MirrorSite(
      SimCluster source,
      String sourceRoot,
      SimCluster target,
      Nemesis nemesis,
      ActorWorkload.Run run,
      FaultHandler faults) {
    this.target = target;
    this.nemesis = nemesis;
    this.run = run;
    this.random = source.scheduler.random();
    this.oracle = new MirrorOracle(source, sourceRoot, target, ROOT, run);
    MirrorSettings settings =
        new MirrorSettings(
            sourceRoot,
            ROOT,
            random.nextInt(4) == 0 ? 500_000 : 0,
            false,
            1 + random.nextInt(random.nextBoolean() ? 4 : 40),
            (2 + random.nextInt(20)) * SECOND);
    this.processes =
        List.of(
            new SimMirror(source, target, settings, run, faults),
            new SimMirror(source, target, settings, run, faults));
    this.promotesEarly = random.nextBoolean();
    this.steady = new SteadyWriter(source, (sourceRoot.equals("/") ? "" : sourceRoot) + "/steady");
    this.operator = target.addClient(() -> {});
  }

  /**
   * Starts the cluster and the mirror. In most runs, it waits for the first copy; in the others,
   * that runs under load.
   */
  public void start() {
    target.start();
    operator.start();
    processes.forEach(each -> each.start(random.nextLong(2 * SECOND)));
    if (random.nextInt(3) > 0) {
      await(
          "to follow",
          () -> oracle.phase() == Phase.FOLLOWING ? List.of() : List.of("it is " + oracle.phase()));
    }
  }

  /** Starts the faults, and the writers on both sides. */
  public void begin() {
    steady.start();
    if (promotesEarly) {
      target.scheduler.after(random.nextLong(6 * SECOND), () -> promoting = true);
    }
    nemesis.begin();
    operate();
  }

  /** Until the promotion has begun, an ordinary writer keeps trying to append to the copies. */
  private void operate() {
    if (oracle.phase() == Phase.PROMOTED) {
      return;
    }
    List<MirrorOracle.Copy> copies = List.copyOf(oracle.copies.values());
    ClusterSession session = operator.session();
    if (promoting) {
      var unused =
          session.change(
              id ->
                  new MirrorChange(
                      id,
                      ROOT,
                      0,
                      List.of(new MirrorStep.Promote(oracle.phase() == Phase.FOLLOWING))),
              MasterReply.Status.class);
    } else if (!copies.isEmpty()) {
      FileId file = copies.get(random.nextInt(copies.size())).row().id();
      var unused =
          session
              .appender(file, SimClient.WRITER_SETTINGS)
              .thenCompose(
                  appender ->
                      appender
                          .append(Slice.of(new byte[] {1}))
                          .whenComplete(
                              (done, thrown) -> {
                                session.close(appender);
                                oracle.hitIf(
                                    thrown != null
                                        && OperationFailed.failureOf(thrown).kind()
                                            == Failure.Kind.PERMISSION_DENIED,
                                    CoverageProbe.MIRROR_REFUSED_WRITER);
                                if (thrown == null && oracle.phase() != Phase.PROMOTED) {
                                  run.anomaly(
                                      "an ordinary writer has appended to "
                                          + file
                                          + " in a mirror");
                                }
                              }));
    }
    target.scheduler.after(SECOND / 2 + random.nextLong(SECOND), () -> run.guarded(this::operate));
  }

  /** Completes the promotion after the last fault, and checks the result. */
  public void finish() {
    if (!promotesEarly) {
      steady.stop();
      await(
          "to equal its source",
          () ->
              oracle.phase() != Phase.FOLLOWING || oracle.hasActiveCopies()
                  ? List.of("it is still copying")
                  : oracle.differences());
    }
    promoting = true;
    await(
        "to be promoted",
        () ->
            oracle.phase() == Phase.PROMOTED
                    && processes.stream().allMatch(each -> each.state().isEmpty())
                ? List.of()
                : List.of("it is " + oracle.phase()));
    steady.stop();
    oracle.checkBytes();
    oracle.copies.values().forEach(new ResumedWriters(oracle, operator.session(), run)::check);
    target.masters.forEach(each -> each.brokenInvariants().forEach(run::anomaly));
    target.allNodes().forEach(SimNode::kill);
  }

  private void await(String what, Supplier<List<String>> obstacles) {
    for (int i = 0; i < WAIT_SECONDS_MAX && !obstacles.get().isEmpty(); i++) {
      run.stepFor(SECOND, "the mirror " + what);
    }
    obstacles
        .get()
        .forEach(
            each ->
                run.anomaly(
                    "waited for the mirror "
                        + what
                        + ": "
                        + each
                        + "; processes: "
                        + processes.stream().map(SimMirror::state).toList()));
  }
}
