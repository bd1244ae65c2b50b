package io.oncefs.ops.chaos.fault;

import io.oncefs.ops.chaos.fault.ChaosFault.Span;
import io.oncefs.ops.cluster.Await.TimedOut;
import io.oncefs.ops.cluster.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Faults that kill or pause processes. */
final class ProcessFaults {
  private static final Duration DOWN = Duration.ofSeconds(2);
  private static final Duration ELECTION = Duration.ofSeconds(4);

  private ProcessFaults() {}

  static List<ChaosFault> all() {
    return List.of(
        kill(
            "kill-primary",
            "kill -9 of the tail's primary",
            Span.SHORT,
            FaultContext::primary,
            DOWN),
        kill("kill-replica", "kill -9 of another replica", Span.LONG, FaultContext::replica, DOWN),
        kill(
            "kill-leader",
            "kill -9 of the leading master",
            Span.SHORT,
            FaultContext::leader,
            ELECTION),
        kill(
            "kill-follower",
            "kill -9 of another master",
            Span.LONG,
            stage -> stage.followers().get(0),
            DOWN),
        pause(
            "pause-primary",
            "SIGSTOP of the tail's primary, 4 s",
            Span.SHORT,
            FaultContext::primary,
            4),
        pause(
            "pause-primary-1s",
            "SIGSTOP of the tail's primary, 1 s",
            Span.LONG,
            FaultContext::primary,
            1),
        pause(
            "pause-primary-15s",
            "SIGSTOP of the tail's primary, 15 s",
            Span.LONG,
            FaultContext::primary,
            15),
        pause(
            "pause-primary-70s",
            "SIGSTOP of the tail's primary, 70 s",
            Span.LONG,
            FaultContext::primary,
            70),
        pause(
            "pause-replica",
            "SIGSTOP of another replica, 4 s",
            Span.LONG,
            FaultContext::replica,
            4),
        pause(
            "pause-replica-15s",
            "SIGSTOP of another replica, 15 s",
            Span.LONG,
            FaultContext::replica,
            15),
        pause(
            "pause-replica-70s",
            "SIGSTOP of another replica, 70 s",
            Span.LONG,
            FaultContext::replica,
            70),
        pause(
            "pause-leader",
            "SIGSTOP of the leading master, 5 s",
            Span.SHORT,
            FaultContext::leader,
            5),
        pause(
            "pause-leader-15s",
            "SIGSTOP of the leading master, 15 s",
            Span.LONG,
            FaultContext::leader,
            15),
        pause(
            "pause-leader-70s",
            "SIGSTOP of the leading master, 70 s",
            Span.LONG,
            FaultContext::leader,
            70),
        new ChaosFault(
            "lose-quorum",
            "kill -9 of two masters of three, 3 s",
            Set.of(),
            Span.LONG,
            ProcessFaults::loseQuorum),
        new ChaosFault(
            "kill-chunkservers",
            "kill -9 of all chunkservers at once",
            Set.of(),
            Span.LONG,
            stage -> killAll(stage, stage.chunkservers())),
        new ChaosFault(
            "kill-everything",
            "kill -9 of all servers at once",
            Set.of(),
            Span.LONG,
            stage -> killAll(stage, stage.cluster().all())),
        new ChaosFault(
            "rolling-restart",
            "each server in turn is asked to end and started again",
            Set.of(),
            Span.LONG,
            ProcessFaults::roll));
  }

  private static ChaosFault kill(
      String name, String what, Span span, Victim<ServerProcess> victim, Duration down) {
    return new ChaosFault(
        name,
        what,
        Set.of(),
        span,
        stage -> {
          ServerProcess server = victim.of(stage);
          stage.say("kill -9 " + server.name());
          server.kill();
          stage.hold(down);
          stage.healing();
          server.start();
        });
  }

  private static ChaosFault pause(
      String name, String what, Span span, Victim<ServerProcess> victim, int seconds) {
    return new ChaosFault(
        name,
        what,
        Set.of(),
        span,
        stage -> {
          ServerProcess server = victim.of(stage);
          stage.say("kill -STOP " + server.name() + ", -CONT after " + seconds + " s");
          server.pause();
          try {
            stage.hold(Duration.ofSeconds(seconds));
            stage.healing();
          } finally {
            server.resume();
          }
        });
  }

  private static void loseQuorum(FaultContext stage)
      throws IOException, InterruptedException, TimedOut {
    List<ServerProcess> two = List.of(stage.leader(), stage.followers().get(0));
    for (ServerProcess each : two) {
      stage.say("kill -9 " + each.name());
      each.kill();
    }
    stage.hold(Duration.ofSeconds(3));
    stage.healing();
    for (ServerProcess each : two) {
      each.start();
    }
  }

  private static void killAll(FaultContext stage, List<ServerProcess> servers)
      throws IOException, InterruptedException {
    for (ServerProcess each : servers) {
      each.pause();
    }
    for (ServerProcess each : servers) {
      stage.say("kill -9 " + each.name());
      each.kill();
    }
    stage.healing();
    for (ServerProcess each : servers) {
      each.start();
    }
  }

  private static void roll(FaultContext stage) throws IOException, InterruptedException, TimedOut {
    for (ServerProcess each : stage.cluster().all()) {
      stage.say("restart " + each.name());
      each.close();
      each.start();
      stage.cluster().awaitReady(each);
    }
  }
}
