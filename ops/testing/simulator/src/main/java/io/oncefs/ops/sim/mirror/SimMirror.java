package io.oncefs.ops.sim.mirror;

import io.oncefs.client.mirror.MirrorProcess;
import io.oncefs.client.mirror.MirrorSettings;
import io.oncefs.ops.sim.actor.ActorWorkload;
import io.oncefs.ops.sim.cluster.SimClient;
import io.oncefs.ops.sim.cluster.SimCluster;
import io.oncefs.runtime.FaultHandler;
import io.oncefs.runtime.sim.SimHost;
import org.jspecify.annotations.Nullable;

/**
 * A mirror process. It has a client in each cluster, which that cluster's faults cut off, pause and
 * restart. A restart of either one kills the process.
 */
final class SimMirror {
  private final SimCluster source;
  private final SimClient atSource;
  private final SimClient atTarget;
  private final MirrorSettings settings;
  private final ActorWorkload.Run run;
  private final FaultHandler faults;
  private final ReportedProblems problems = new ReportedProblems();
  private @Nullable SimHost host;
  private boolean begun;
  private boolean stopped;
  private boolean mayGiveUp;
  private String lastMessage = "not started";

  SimMirror(
      SimCluster source,
      SimCluster target,
      MirrorSettings settings,
      ActorWorkload.Run run,
      FaultHandler faults) {
    this.source = source;
    this.settings = settings;
    this.run = run;
    this.faults = faults;
    this.atSource = source.addClient(this::restart);
    this.atTarget = target.addClient(this::restart);
  }

  /** Starts the process after a delay. */
  void start(long delayNanos) {
    atSource.start();
    atTarget.start();
    source.scheduler.after(
        delayNanos,
        () -> {
          begun = true;
          restart();
        });
  }

  /** Kills the process for good. */
  void stop() {
    stopped = true;
    lastMessage = "";
    restart();
  }

  /** Lets the process end with a failure, because its mirror can never continue. */
  void allowGivingUp() {
    mayGiveUp = true;
  }

  /** Starts the process again if it has ended. */
  void startIfEnded() {
    if (lastMessage.isEmpty()) {
      lastMessage = "started";
      restart();
    }
  }

  private void restart() {
    if (host != null) {
      host.kill();
    }
    if (begun && !stopped && atSource.isUp() && atTarget.isUp()) {
      host = new SimHost(source.scheduler, faults);
      var _ =
          new MirrorProcess(
                  settings,
                  host,
                  atSource.session(),
                  atTarget.session(),
                  message -> lastMessage = message,
                  message -> lastMessage = message)
              .start(problems::add)
              .whenComplete((promoted, thrown) -> {
                lastMessage = "";
                if (thrown != null && !mayGiveUp) {
                  run.anomaly("a mirror process has given up: " + thrown);
                }
              });
    }
  }

  /** Returns what the process has reported, across all its restarts. */
  ReportedProblems problems() {
    return problems;
  }

  /** Returns what the process has last logged, or nothing if it has ended. */
  String state() {
    return lastMessage;
  }
}
