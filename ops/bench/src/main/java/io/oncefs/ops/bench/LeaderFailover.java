package io.oncefs.ops.bench;

import io.oncefs.client.OnceFs;
import io.oncefs.ops.bench.measure.Figures;
import io.oncefs.ops.bench.measure.Processes;
import io.oncefs.ops.bench.measure.Sample;
import io.oncefs.ops.cluster.Await.TimedOut;
import io.oncefs.ops.cluster.ServerProcess;
import io.oncefs.ops.testcluster.ProcessCluster;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.real.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Measures how long namespace changes stall after {@code kill -9} of the leading master. */
final class LeaderFailover {
  private static final Duration AFTER_KILL = Duration.ofSeconds(4);

  private LeaderFailover() {}

  /** Kills the leader, measures the slowest namespace change, and restarts the killed master. */
  static Figures measure(String key, ProcessCluster cluster, OnceFs fs, Processes processes)
      throws IOException, InterruptedException, TimedOut {
    Clock clock = processes.clock();
    ServerProcess leader = cluster.master(cluster.leader());
    MetadataProbe probe = new MetadataProbe(fs, clock, "/failover-" + clock.wallMillis()).start();
    Sample before = processes.sample();
    probe.startMeasuring();
    leader.kill();
    Threads.pause(AFTER_KILL);
    Duration longest = probe.finish();
    Sample after = processes.sample();
    long started = clock.nanos();
    leader.start();
    cluster.awaitReady(leader);
    double rejoined = (clock.nanos() - started) / 1e6;
    return Figures.ofPause(
        key, longest.toNanos() / 1e6, before, after, Map.of("rejoinMillis", rejoined));
  }
}
