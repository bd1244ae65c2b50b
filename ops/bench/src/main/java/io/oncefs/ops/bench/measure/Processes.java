package io.oncefs.ops.bench.measure;

import io.oncefs.ops.cluster.ServerProcess;
import io.oncefs.ops.testcluster.ProcessCluster;
import io.oncefs.runtime.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** The processes whose processor time a measurement reports: this one, and those it is told of. */
public final class Processes {
  private final Clock clock;
  private final Map<String, LongSupplier> pids = new LinkedHashMap<>();

  /** Of this process alone. */
  public Processes(Clock clock) {
    this.clock = clock;
    and("client", ProcessHandle.current().pid());
  }

  /** Adds one under a name. */
  public Processes and(String name, long pid) {
    pids.put(name, () -> pid);
    return this;
  }

  /** Adds a server, whichever process it is by then: each start makes another one. */
  public Processes and(ServerProcess server) {
    pids.put(server.name(), server::pid);
    return this;
  }

  /** Adds all servers. */
  public Processes and(ProcessCluster cluster) {
    cluster.all().forEach(this::and);
    return this;
  }

  public Sample sample() {
    Map<String, Long> now = new LinkedHashMap<>();
    pids.forEach((name, pid) -> now.put(name, pid.getAsLong()));
    return Sample.take(clock, now);
  }

  public Clock clock() {
    return clock;
  }
}
