package io.oncefs.ops.chaos;

import io.oncefs.ops.chaos.fault.StoreReplacement;
import io.oncefs.ops.cluster.Await.TimedOut;
import io.oncefs.ops.cluster.ServerProcess;
import io.oncefs.ops.testcluster.ProcessCluster;
import java.io.IOException;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a cluster to come back. A server that meets what a fault has done to its disk has to
 * end, and to refuse its store when it is started; that may be long after the fault, and while one
 * waits for another server. Its store is made anew then.
 */
final class Recovery {
  private final ProcessCluster cluster;
  private final Set<String> damaged;

  /**
   * Nothing happens yet.
   *
   * @param damaged addresses of the servers whose disks faults have damaged so far; it may grow
   */
  Recovery(ProcessCluster cluster, Set<String> damaged) {
    this.cluster = cluster;
    this.damaged = damaged;
  }

  /**
   * Starts what has ended, and waits until every server is ready.
   *
   * @param note hears of each server that had ended
   * @return a server that had ended for no such reason; null if there was none
   */
  @Nullable String await(Consumer<String> note) throws IOException, InterruptedException, TimedOut {
    String unexplained = null;
    while (true) {
      for (ServerProcess each : cluster.all()) {
        if (!each.isAlive()) {
          String ended = each.name() + " ended by itself; see " + each.log();
          note.accept(ended);
          if (!metDamage(each, note)) {
            unexplained = ended;
          }
        }
      }
      try {
        cluster.awaitReady();
        return unexplained;
      } catch (IOException notReady) {
        if (unexplained != null || cluster.all().stream().allMatch(ServerProcess::isAlive)) {
          throw notReady;
        }
      }
    }
  }

  private boolean metDamage(ServerProcess ended, Consumer<String> note)
      throws IOException, InterruptedException {
    if (damaged.contains(cluster.address(ended))) {
      return StoreReplacement.startOrRemake(cluster, ended, note);
    }
    ended.start();
    return false;
  }
}
