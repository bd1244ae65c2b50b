package io.oncefs.ops.chaos.fault;

import io.oncefs.client.FileSettings;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.chaos.fault.ChaosFault.Span;
import io.oncefs.ops.chaos.testbed.Requirement;
import io.oncefs.ops.cluster.Await;
import io.oncefs.ops.cluster.Await.TimedOut;
import io.oncefs.ops.cluster.ServerProcess;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Hosts that vanish for long, without a reset, and must be used again soon after they return. */
final class Outages {
  /** TCP retransmits after about 51 s and next after 102 s, which is too late to pass. */
  private static final Duration ABSENCE = Duration.ofSeconds(60);

  private static final Duration USED_WITHIN = Duration.ofSeconds(30);
  private static final Duration WITHOUT_QUORUM = Duration.ofMinutes(5);
  private static final Duration ELECTED_WITHIN = Duration.ofSeconds(10);

  /** For the requests that are in flight when the clients are suspended. */
  private static final Duration DRAIN = Duration.ofSeconds(5);

  private static final int OK = 200;
  private static final Clock CLOCK = new RealHost(new HaltOnFault()).clock();

  private Outages() {}

  static List<ChaosFault> all() {
    return List.of(
        new ChaosFault(
            "vanish",
            "a follower and the tail's primary vanish for 60 s; both must be used again within 30"
                + " s",
            Set.of(Requirement.NAMESPACES),
            Span.LONG,
            Outages::vanish),
        new ChaosFault(
            "no-quorum-5min",
            "two masters vanish for 5 min; a leader must be elected within 10 s of their return",
            Set.of(Requirement.NAMESPACES),
            Span.BY_NAME,
            Outages::loseQuorum));
  }

  private static void vanish(FaultContext stage)
      throws IOException, InterruptedException, TimedOut {
    ServerProcess follower = stage.followers().get(0);
    ServerProcess primary = stage.primary();
    long returned = absent(stage, List.of(follower, primary), ABSENCE);
    AdminClient admin = new AdminClient();
    long missed = appliedIndex(stage, admin, stage.leader());
    within(
        stage,
        follower.name() + " to catch up",
        returned,
        USED_WITHIN,
        () -> appliedIndex(stage, admin, follower) >= missed);
    try (OnceFs fs = OnceFs.builder(stage.cluster().masters()).connect()) {
      within(
          stage,
          primary.name() + " to store an append",
          returned,
          USED_WITHIN,
          () -> appendsToAllChunkservers(stage, fs));
    }
  }

  private static boolean appendsToAllChunkservers(FaultContext stage, OnceFs fs)
      throws IOException {
    int all = stage.chunkservers().size();
    String path = "/everywhere-" + CLOCK.nanos();
    fs.create(path, new FileSettings(all, all, 0));
    try {
      return fs.append(path, new byte[1]).offset() == 0;
    } finally {
      fs.delete(path, false);
    }
  }

  private static long appliedIndex(FaultContext stage, AdminClient admin, ServerProcess master)
      throws IOException, InterruptedException {
    return admin.get(http(stage, master), "/raft/status").json().at("/log/appliedIndex").asLong();
  }

  /** The clients are suspended, because their timeouts are shorter than the outage. */
  private static void loseQuorum(FaultContext stage)
      throws IOException, InterruptedException, TimedOut {
    List<ServerProcess> majority = List.of(stage.leader(), stage.followers().get(0));
    stage.suspendClients(true);
    try {
      stage.hold(DRAIN);
      long returned = absent(stage, majority, WITHOUT_QUORUM);
      AdminClient admin = new AdminClient();
      within(stage, "a leader", returned, ELECTED_WITHIN, () -> hasLeader(stage, admin));
    } finally {
      stage.suspendClients(false);
    }
  }

  private static boolean hasLeader(FaultContext stage, AdminClient admin)
      throws IOException, InterruptedException {
    for (ServerProcess each : stage.masters()) {
      if (admin.get(http(stage, each), "/raft/is-leader").status() == OK) {
        return true;
      }
    }
    return false;
  }

  private static String http(FaultContext stage, ServerProcess master) {
    return MasterPorts.http(stage.cluster().address(master));
  }

  /** Takes the servers off the network for so long, and returns when they came back. */
  private static long absent(FaultContext stage, List<ServerProcess> servers, Duration time)
      throws IOException, InterruptedException {
    List<String> names = servers.stream().map(ServerProcess::name).toList();
    stage.say("drop all packets to and from " + String.join(" and ", names));
    stage.network().pinNeighbours();
    try {
      for (String each : names) {
        stage.network().cut(each);
      }
      stage.hold(time);
      stage.healing();
      return CLOCK.nanos();
    } finally {
      for (String each : names) {
        stage.network().mend(each);
      }
      stage.network().unpinNeighbours();
    }
  }

  private static void within(
      FaultContext stage, String what, long sinceNanos, Duration limit, Await.Condition condition)
      throws IOException, InterruptedException, TimedOut {
    Await.until(what, limit, condition);
    long millis = Duration.ofNanos(CLOCK.nanos() - sinceNanos).toMillis();
    String measured = "waited " + millis + " ms for " + what;
    stage.say(measured);
    if (millis > limit.toMillis()) {
      throw new IOException(measured + ", more than " + limit.toSeconds() + " s");
    }
  }
}
