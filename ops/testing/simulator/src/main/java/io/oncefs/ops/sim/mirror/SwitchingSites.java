package io.oncefs.ops.sim.mirror;

import io.oncefs.client.core.Failure;
import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.client.mirror.SiteSwitch;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.cluster.SimNode;
import io.oncefs.ops.sim.coverage.CoverageCounts;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.ops.sim.lock.LockOracle;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.runtime.FaultHandler;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Two sites that change roles while they are written. An operator switches over, cancels, fails
 * over and reverses at random moments, and the process of each command may be killed at any step.
 * One site is the mirror's target cluster with its faults, and the other is a third cluster.
 */
final class SwitchingSites {
  private static final long SECOND = 1_000_000_000L;
  private static final int COMMANDS = 10;
  private static final int WAIT_SECONDS_MAX = 300;

  private final List<SiteTree> sites;
  private final List<SimClient> operators;
  private final List<SiteWriters> writers;
  private final List<UnacknowledgedWriter> unacknowledged = new ArrayList<>();
  private final List<IdleFileWriter> idle = new ArrayList<>();

  /** For each site, the settings and the process of the mirror into it. */
  private final List<MirrorSettings> settings = new ArrayList<>();

  private final List<SimMirror> processes = new ArrayList<>();
  private final SwitchOracle oracle;
  private final SimScheduler scheduler;
  private final SplittableRandom random;
  private final CoverageCounts coverage;
  private final ActorWorkload.Run run;
  private final FaultHandler faults;
  private int commandsLeft = COMMANDS;
  private boolean ended;

  SwitchingSites(
      SimCluster faulty,
      boolean withLocks,
      CoverageCounts coverage,
      ActorWorkload.Run run,
      FaultHandler faults) {
    this.scheduler = faulty.scheduler;
    this.random = scheduler.random();
    this.coverage = coverage;
    this.run = run;
    this.faults = faults;
    SimCluster third = new SimCluster(scheduler, 3, 1, 3, Set.of(), faults);
    this.sites = List.of(new SiteTree(third, "/east"), new SiteTree(faulty, "/sites/west"));
    this.operators = sites.stream().map(each -> each.cluster().addClient(() -> {})).toList();
    this.writers = sites.stream().map(each -> new SiteWriters(each, withLocks, run)).toList();
    if (withLocks) {
      sites.forEach(each -> LockOracle.watch(each.cluster(), run));
    }
    this.oracle = new SwitchOracle(sites, coverage, run);
    for (int to = 0; to < 2; to++) {
      unacknowledged.add(new UnacknowledgedWriter(sites.get(to), writers.get(to), run));
      // The runs without locks have a file that stays idle only by chance.
      if (withLocks) {
        idle.add(new IdleFileWriter(sites.get(to), writers.get(to), run));
      }
      settings.add(
          new MirrorSettings(
              sites.get(1 - to).root(),
              sites.get(to).root(),
              0,
              false,
              1 + random.nextInt(20),
              30 * SECOND,
              CheckedMirror.anyPatience(random)));
      processes.add(
          new SimMirror(
              sites.get(1 - to).cluster(), sites.get(to).cluster(), settings.get(to), run, faults));
    }
  }

  /** Starts the third cluster and the first mirror, before any fault. */
  void start() {
    sites.get(0).cluster().start();
    operators.forEach(SimClient::start);
    ClusterSession east = operators.get(0).session();
    for (String each :
        List.of(SiteWriters.LOG, SiteWriters.LEDGERS.get(0), SiteWriters.LEDGERS.get(1))) {
      run.await(Script.create(east, sites.get(0).root() + each), "the first files");
    }
    run.await(
        Script.change(
            east,
            id ->
                new FileChange.SetQuota(
                    id, sites.get(0).root(), new FileProperties.Quota(1_000, 1L << 30))),
        "a quota");
    processes.forEach(SimMirror::allowGivingUp);
    processes.get(1).start(0);
    await(
        "the first copy",
        () ->
            sites.get(1).isIn(Phase.FOLLOWING)
                    && MirrorIndex.inherits(Objects.requireNonNull(sites.get(1).mirror()))
                ? List.of()
                : List.of("it is incomplete"));
    processes.get(0).start(0);
    oracle.start();
  }

  void begin() {
    writers.forEach(Script::start);
    unacknowledged.forEach(Script::start);
    idle.forEach(Script::start);
    operate();
  }

  private void operate() {
    if (ended) {
      return;
    }
    oracle.checkOffsets();
    for (int to = 0; to < 2; to++) {
      if (!sites.get(to).isWritable()) {
        processes.get(to).startIfEnded();
      }
    }
    if (operators.stream().allMatch(SimClient::isUp)) {
      runCommand(commandsLeft-- > 0);
    }
    scheduler.after(SECOND + random.nextLong(2 * SECOND), () -> run.guarded(this::operate));
  }

  /** Takes the next step of a switch, or begins one if {@code more} are wanted. */
  private void runCommand(boolean more) {
    if (more && random.nextInt(8) == 0) {
      // A command in the wrong direction, or at the wrong time, must do no harm.
      run(random.nextInt(2), random.nextBoolean() ? SiteSwitch::reverse : this::switchover, true);
      return;
    }
    for (int i = 0; i < 2; i++) {
      int to = i;
      SiteTree site = sites.get(to);
      SiteTree other = sites.get(1 - to);
      boolean follows = !site.isWritable() && !site.stage().isSource();
      if (site.isIn(Phase.PROMOTING)
          || (follows && other.isWritable() && more && random.nextInt(3) == 0)) {
        var _ =
            operators
                .get(to)
                .session()
                .change(
                    id ->
                        new MirrorChange(
                            id, site.root(), 0, List.of(new MirrorStep.Promote(false))),
                    MasterReply.Status.class);
      } else if (follows && other.stage() == SwitchStage.DRAINING && random.nextBoolean()) {
        run(to, command -> command.cancel(false), more);
      } else if (follows && (other.stage().isSource() || more)) {
        run(to, this::switchover, more);
      } else if (other.isIn(Phase.PROMOTED)
          && (site.isWritable() || site.stage() == SwitchStage.DRAINING)) {
        run(to, SiteSwitch::reverse, more);
      }
    }
  }

  private CompletableFuture<Void> switchover(SiteSwitch command) {
    return command.switchover((1 + random.nextInt(10)) * SECOND, line -> {});
  }

  /** Runs a command for the mirror into a site, in a process of its own. */
  private void run(int to, Function<SiteSwitch, CompletableFuture<Void>> command, boolean mayKill) {
    SimHost host = new SimHost(scheduler, faults);
    CompletableFuture<Void> result =
        command.apply(
            new SiteSwitch(
                settings.get(to),
                host,
                operators.get(1 - to).session(),
                operators.get(to).session()));
    var _ =
        result.whenComplete((done, thrown) ->
            run.guarded(() -> {
              if (thrown != null) {
                // Throws for anything but an expected failure.
                Failure unusedFailure = OperationFailed.failureOf(thrown);
              }
            }));
    if (mayKill && random.nextBoolean()) {
      scheduler.after(
          random.nextLong(SECOND >> random.nextInt(6)),
          () -> {
            if (!result.isDone() && sites.get(1 - to).stage().isSource()) {
              coverage.hit(CoverageProbe.SITES_SWITCH_KILLED);
            }
            host.kill();
          });
    }
  }

  /** Lets the operator finish after the last fault, and checks the result. */
  void finish() {
    await(
        "the last switch",
        () ->
            commandsLeft < 0 && isSteady()
                ? List.of()
                : List.of(
                    "the sites are " + sites.get(0).mirror() + " and " + sites.get(1).mirror()));
    writers.forEach(Script::stop);
    idle.forEach(Script::stop);
    unacknowledged.forEach(UnacknowledgedWriter::finish);
    writers.forEach(Script::awaitEnd);
    idle.forEach(Script::awaitEnd);
    // A command may still be waiting for the mirror.
    run.stepFor(11 * SECOND, "the last commands");
    await("a steady mirror", () -> isSteady() ? List.of() : List.of("it is not"));
    int index = sites.get(0).isWritable() ? 0 : 1;
    SiteTree active = sites.get(index);
    ClusterSession session = operators.get(index).session();
    oracle.checkRecords(
        active,
        SiteWriters.LOG,
        run.await(writers.get(index).appendRecord(session), "the last record"));
    long last = run.await(writers.get(index).commit(session), "the last transaction");
    SiteWriters.LEDGERS.forEach(each -> oracle.checkRecords(active, each, last));
    oracle.checkNotes(
        active,
        writers.stream().flatMap(each -> each.notes.stream()).toList(),
        writers.stream().flatMap(each -> each.refused.stream()).toList());
    await(
        "equal sites",
        () ->
            hasActiveCopies(sites.get(1 - index))
                ? List.of("it is still copying")
                : MirrorOracle.differences(active.describe(), sites.get(1 - index).describe()));
    oracle.checkOffsets();
    ended = true;
    processes.forEach(SimMirror::stop);
    sites.get(0).cluster().masters.forEach(each -> each.brokenInvariants().forEach(run::anomaly));
    sites.get(0).cluster().allNodes().forEach(SimNode::kill);
  }

  private static boolean hasActiveCopies(SiteTree site) {
    return !site.cluster()
        .read(
            rows -> new MirrorIndex(rows).active(Objects.requireNonNull(site.mirror()).id(), 0, 1))
        .isEmpty();
  }

  /** Returns whether one site is writable, and the other follows it. */
  private boolean isSteady() {
    return sites.stream().anyMatch(SiteTree::isWritable)
        && sites.stream()
            .anyMatch(each -> each.isIn(Phase.FOLLOWING) && each.stage() == SwitchStage.NONE);
  }

  private void await(String what, Supplier<List<String>> obstacles) {
    for (int i = 0; i < WAIT_SECONDS_MAX && !obstacles.get().isEmpty(); i++) {
      run.stepFor(SECOND, what);
    }
    obstacles
        .get()
        .forEach(each ->
            run.anomaly(
                "waited for "
                    + what
                    + ": "
                    + each
                    + "; processes: "
                    + processes.stream().map(SimMirror::state).toList()));
  }
}
