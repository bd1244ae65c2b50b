package io.oncefs.ops.sim.mirror;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Reason;
import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.common.FileId;
import io.oncefs.common.Slice;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.ops.sim.consume.ConsumerWorkload;
import io.oncefs.ops.sim.coverage.CoverageProbe;
import io.oncefs.ops.sim.coverage.Excuse;
import io.oncefs.ops.sim.lock.LockWorkload;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStatus.Activity;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.runtime.FaultHandler;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** One mirror with its two processes, its oracle, and the operator who promotes it. */
final class CheckedMirror {

  private static final long SECOND = 1_000_000_000L;
  private static final int WAIT_SECONDS_MAX = 200;
  private static final long POLL_NANOS = SECOND / 10;

  /** A process sends a heartbeat every second, by a clock that may run at half speed. */
  private static final long HEARTBEAT_NANOS_MAX = 3 * SECOND;

  final MirrorOracle oracle;
  final SimClient operator;

  private final SimCluster target;
  private final String root;
  private final ActorWorkload.Run run;
  private final SplittableRandom random;
  private final List<SimMirror> processes;

  private boolean promoting;
  private String refusal = "";

  CheckedMirror(
      SimCluster source,
      String sourceRoot,
      SimCluster target,
      String root,
      ActorWorkload.Run run,
      FaultHandler faults) {
    this.target = target;
    this.root = root;
    this.run = run;
    this.random = source.scheduler.random();
    this.oracle = new MirrorOracle(source, sourceRoot, target, root, run);
    MirrorSettings settings =
        new MirrorSettings(
            sourceRoot,
            root,
            random.nextInt(4) == 0 ? 500_000 : 0,
            false,
            1 + random.nextInt(random.nextBoolean() ? 4 : 40),
            (2 + random.nextInt(20)) * SECOND,
            anyPatience(random));
    this.processes =
        List.of(
            new SimMirror(source, target, settings, run, faults),
            new SimMirror(source, target, settings, run, faults));
    this.operator = target.addClient(() -> {});
  }

  /** Returns a patience that is often so short that healthy files are postponed too. */
  static long anyPatience(SplittableRandom random) {
    return (2 * SECOND) >> (4 * random.nextInt(3));
  }

  void start() {
    operator.start();
    processes.forEach(each -> each.start(random.nextLong(2 * SECOND)));
  }

  void awaitFollowing() {
    await(
        "to follow",
        () -> oracle.phase() == Phase.FOLLOWING ? List.of() : List.of("it is " + oracle.phase()));
  }

  /** Waits until the copy equals its source, which must have stopped changing. */
  void awaitEqual() {
    await(
        "to equal its source",
        () ->
            oracle.phase() != Phase.FOLLOWING || oracle.isListing() || oracle.hasActiveCopies()
                ? List.of("it is still copying")
                : oracle.differences());
  }

  /** Makes the operator promote the mirror from now on. */
  void beginPromotion() {
    promoting = true;
  }

  /** Until the promotion has begun, an ordinary writer keeps trying to append to the copies. */
  void operate() {
    if (oracle.phase() == Phase.PROMOTED) {
      return;
    }
    List<MirrorOracle.Copy> copies = List.copyOf(oracle.copies.values());
    ClusterSession session = operator.session();
    if (promoting) {
      MirrorStep promote =
          new MirrorStep.Promote(
              oracle.phase() == Phase.FOLLOWING || oracle.phase() == Phase.PROMOTING);
      var _ =
          session
              .change(
                  id -> new MirrorChange(id, root, 0, List.of(promote)), MasterReply.Status.class)
              .whenComplete((done, thrown) ->
                  refusal = thrown == null ? "" : ": " + OperationFailed.failureOf(thrown));
    } else if (!copies.isEmpty()) {
      tryToAppend(session, copies.get(random.nextInt(copies.size())).row().id());
    }
    target.scheduler.after(SECOND / 2 + random.nextLong(SECOND), () -> run.guarded(this::operate));
  }

  private void tryToAppend(ClusterSession session, FileId file) {
    Slice record = strayRecord(file);
    var _ =
        session
            .appender(file, SimClient.WRITER_SETTINGS)
            .thenCompose(appender ->
                appender
                    .append(record)
                    .whenComplete((done, thrown) -> {
                      session.close(appender);
                      oracle.hitIf(
                          thrown != null
                              && OperationFailed.failureOf(thrown).kind()
                                  == Failure.Kind.PERMISSION_DENIED,
                          CoverageProbe.MIRROR_REFUSED_WRITER);

                      if (thrown == null && oracle.phase() != Phase.PROMOTED) {
                        run.anomaly("an ordinary writer has appended to " + file + " in a mirror");
                      }
                    }));
  }

  /**
   * An attempt may succeed just after the promotion. The consumer's files get an empty record,
   * because a byte would break their format. Locked files get one that shows its age.
   */
  private Slice strayRecord(FileId file) {
    String path = target.read(rows -> String.valueOf(new FileTree(rows).pathOf(file)));
    if (path.startsWith(root + LockWorkload.TOP)) {
      return LockWorkload.recordAt(target.scheduler.nowNanos());
    }
    return path.startsWith(root + ConsumerWorkload.TOP) ? Slice.EMPTY : Slice.of(new byte[] {1});
  }

  /** Kills both processes, and checks that the status says so. */
  void killProcesses() {
    processes.forEach(SimMirror::stop);
    // The leader's clock may run at half speed.
    run.stepFor(
        2 * MirrorStatus.STOPPED_AFTER_MILLIS * 1_000_000 + 5 * SECOND,
        "the mirror to count as stopped");
    requireActivity(Activity.STOPPED, Activity.FAILING);
  }

  /**
   * Takes the mirror's feed away, and checks that the status says so once the processes have ended.
   */
  void disableFeed(SimClient atSource, String sourceRoot) {
    processes.forEach(SimMirror::allowGivingUp);
    run.await(
        atSource
            .session()
            .change(id -> new FileChange.SetFeed(id, sourceRoot, null), MasterReply.Status.class),
        "the feed to be disabled");
    await("to give up", this::runningProcesses);
    requireActivity(Activity.FAILING);
  }

  void requireActivity(Activity... allowed) {
    MirrorStatus status = status();
    boolean differs = !List.of(allowed).contains(status.activity());
    boolean timedOut = differs && shows(status, Reason.Plain.REQUEST_TIMEOUT);
    boolean copyFailed = differs && shows(status, Reason.Plain.FILE_NOT_COPIED);
    run.checks()
        .completeUnless(
            timedOut || copyFailed,
            timedOut ? Excuse.STATUS_AFTER_TIMEOUT : Excuse.STATUS_AFTER_FAILED_COPY);
    if (timedOut || copyFailed) {
      // What the last fault has caused is reported until the next heartbeat.
      status = statusAtNextHeartbeat(status);
    }
    if (!List.of(allowed).contains(status.activity())) {
      run.anomaly(
          "the mirror is said to be "
              + status.activity()
              + " instead of "
              + List.of(allowed)
              + ": "
              + status);
    }
  }

  private boolean shows(MirrorStatus status, Reason reason) {
    return processes.stream().anyMatch(each -> each.problems().reasonOf(status).equals(reason));
  }

  /** Returns the earlier status if no heartbeat arrives in time. */
  private MirrorStatus statusAtNextHeartbeat(MirrorStatus earlier) {
    for (long waited = 0; waited < HEARTBEAT_NANOS_MAX; waited += POLL_NANOS) {
      run.stepFor(POLL_NANOS, "the next heartbeat of the mirror");
      MirrorStatus status = status();
      if (status.heartbeatMillis() != earlier.heartbeatMillis()) {
        return status;
      }
    }
    return earlier;
  }

  private MirrorStatus status() {
    ClusterSession session = operator.session();
    // A follower would answer by its wall clock, which jumps.
    run.await(
        session
            .change(id -> new MasterRequest.MakeDirectory(id, "/", true), MasterReply.Status.class)
            .handle((done, refused) -> true),
        "the leader");
    return run.await(
            session.ask(new MasterRequest.ListMirrors(root), MasterReply.Mirrors.class),
            "the status of the mirror")
        .mirrors()
        .get(0);
  }

  /** Completes the promotion after the last fault. */
  void awaitPromotion() {
    promoting = true;
    await(
        "to be promoted",
        () ->
            oracle.phase() == Phase.PROMOTED
                ? runningProcesses()
                : List.of("it is " + oracle.phase() + refusal));
  }

  /** Checks the promoted copy. */
  void check() {
    oracle.checkBytes();
    liftQuotas();
    oracle.copies.values().forEach(new ResumedWriters(oracle, operator.session(), run)::check);
    oracle.lastSequences().forEach(this::checkAborted);
  }

  /** The copy has its source's quotas, which may leave no room for the appends of the checks. */
  private void liftQuotas() {
    ClusterSession session = operator.session();
    for (MasterReply.QuotaEntry each :
        run.await(
                session.ask(new MasterRequest.ListQuotas(0), MasterReply.Quotas.class),
                "the quotas")
            .entries()) {
      if ((each.path() + "/").startsWith(root + "/")) {
        run.await(
            session.change(
                id -> new FileChange.SetQuota(id, each.path(), null), MasterReply.Status.class),
            "a quota to be lifted");
      }
    }
  }

  /** A sequence that the source has aborted must not count as a duplicate, or its data is lost. */
  private void checkAborted(String name, long last) {
    for (long sequence : oracle.uncommitted(name)) {
      if (sequence < last) {
        boolean refused =
            run.await(
                operator
                    .session()
                    .change(
                        id -> new TransactionChange.BeginTransaction(id, name, sequence, 1_000),
                        MasterReply.Transaction.class)
                    .handle((begun, thrown) -> thrown != null),
                "an aborted sequence to be run again");
        if (!refused) {
          run.anomaly(
              "the copy takes the aborted sequence "
                  + sequence
                  + " of "
                  + name
                  + " for a duplicate");
        }
      }
    }
  }

  private List<String> runningProcesses() {
    return processes.stream().allMatch(each -> each.state().isEmpty())
        ? List.of()
        : List.of("a process still runs");
  }

  private void await(String what, Supplier<List<String>> obstacles) {
    for (int i = 0; i < WAIT_SECONDS_MAX && !obstacles.get().isEmpty(); i++) {
      run.stepFor(SECOND, "the mirror " + what);
    }
    obstacles
        .get()
        .forEach(each ->
            run.anomaly(
                "waited for the mirror "
                    + what
                    + ": "
                    + each
                    + "; processes: "
                    + processes.stream().map(SimMirror::state).toList()));
  }
}
