package io.oncefs.ops.chaos.fault;

import io.oncefs.ops.chaos.testbed.Namespaces;
import io.oncefs.ops.chaos.testbed.Testbed;
import io.oncefs.ops.cluster.Await.TimedOut;
import io.oncefs.ops.cluster.ServerProcess;
import io.oncefs.ops.testcluster.ProcessCluster;
import io.oncefs.runtime.real.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Gives a fault access to the cluster, its current roles and the testbed. */
public final class FaultContext {
  private final ProcessCluster cluster;
  private final Testbed ground;
  private final String file;
  private final SplittableRandom random;
  private final Consumer<String> script;
  private final Runnable healing;
  private final Consumer<Boolean> suspendClients;
  private final Set<String> damaged;

  /**
   * For one fault.
   *
   * @param file whose tail's replicas are the victims
   * @param script hears what is done, step by step
   * @param healing hears when the fault is being taken back
   * @param suspendClients suspends the clients, or resumes them
   * @param damaged takes host:port of chunkservers that may have lost replicas
   */
  public FaultContext(
      ProcessCluster cluster,
      Testbed ground,
      String file,
      SplittableRandom random,
      Consumer<String> script,
      Runnable healing,
      Consumer<Boolean> suspendClients,
      Set<String> damaged) {
    this.cluster = cluster;
    this.ground = ground;
    this.file = file;
    this.random = random;
    this.script = script;
    this.healing = healing;
    this.suspendClients = suspendClients;
    this.damaged = damaged;
  }

  ProcessCluster cluster() {
    return cluster;
  }

  Testbed ground() {
    return ground;
  }

  Namespaces network() {
    return ground.network();
  }

  SplittableRandom random() {
    return random;
  }

  void say(String step) {
    script.accept(step);
  }

  /** From here on the fault is taken back. */
  void healing() {
    healing.run();
  }

  /** What this chunkserver held may be gone. */
  void damaged(ServerProcess chunkserver) {
    damaged.add(cluster.chunkserverAddresses().get(chunkservers().indexOf(chunkserver)));
  }

  /** While they are suspended, clients stay connected and begin no request. */
  void suspendClients(boolean suspended) {
    suspendClients.accept(suspended);
  }

  void hold(Duration time) throws InterruptedException {
    Threads.pause(time);
  }

  /** The master that leads. */
  ServerProcess leader() throws InterruptedException, TimedOut {
    return cluster.master(cluster.leader());
  }

  /** The masters that do not. */
  List<ServerProcess> followers() throws InterruptedException, TimedOut {
    List<ServerProcess> followers = new ArrayList<>(masters());
    followers.remove(leader());
    return followers;
  }

  List<ServerProcess> masters() {
    return cluster.all().subList(0, cluster.masterAddresses().size());
  }

  List<ServerProcess> chunkservers() {
    List<ServerProcess> all = cluster.all();
    return all.subList(cluster.masterAddresses().size(), all.size());
  }

  /** The chunkserver that leads the tail of the file. */
  ServerProcess primary() throws IOException, InterruptedException, TimedOut {
    return replicas().get(0);
  }

  /** One that holds a replica of the tail and does not lead it. */
  ServerProcess replica() throws IOException, InterruptedException, TimedOut {
    return replicas().get(1);
  }

  /** The chunkservers of the tail, the primary first. */
  List<ServerProcess> replicas() throws IOException, InterruptedException, TimedOut {
    return cluster.replicasOf(file).stream().map(cluster::chunkserver).toList();
  }
}
