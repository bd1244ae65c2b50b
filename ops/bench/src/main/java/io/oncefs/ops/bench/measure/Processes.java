package io.oncefs.ops.bench.measure;

import io.oncefs.ops.cluster.ServerProcess;
import io.oncefs.ops.testcluster.ProcessCluster;
import io.oncefs.runtime.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** The processes whose CPU time a measurement reports. */
public final class Processes {
  private final Clock clock;
  private final Map<String, LongSupplier> pids = new LinkedHashMap<>();

  /** Creates a set that contains only the current process. */
  public Processes(Clock clock) {
    this.clock = clock;
    add("client", ProcessHandle.current().pid());
  }

  /** Adds a process under a name. */
  public Processes add(String name, long pid) {
    pids.put(name, () -> pid);
    return this;
  }

  /** Adds a server. Its pid is read at each sample, because a restart changes it. */
  public Processes add(ServerProcess server) {
    pids.put(server.name(), server::pid);
    return this;
  }

  /** Adds all servers. */
  public Processes add(ProcessCluster cluster) {
    cluster.all().forEach(this::add);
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
