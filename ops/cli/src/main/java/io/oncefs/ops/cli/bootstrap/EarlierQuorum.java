package io.oncefs.ops.cli.bootstrap;

import io.oncefs.common.ClusterId;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.MasterProbe;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.config.Quorum;
import io.oncefs.protocol.MasterReply.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Evidence that a quorum was already created with the same arguments. No master starts until all
 * directories are formatted. So if one is running, a local directory that is empty or belongs to
 * another cluster has replaced one that was lost.
 *
 * @param cluster null if the cluster id is no longer known
 * @param proof describes the evidence, for error messages
 */
record EarlierQuorum(@Nullable ClusterId cluster, String proof) {

  /**
   * Looks for the local cluster file, even one that a crash has emptied, and for a running master.
   */
  static Optional<EarlierQuorum> find(
      DeploymentHome home, BootstrapRequest request, MasterProbe masters)
      throws IOException, InterruptedException {
    Path file = home.configuration();
    Optional<Quorum> recorded = ClusterFile.find(file);
    Optional<EarlierQuorum> running =
        recorded.isPresent() ? Optional.empty() : running(request.masters(), masters);
    if (running.isPresent() || !Files.exists(file)) {
      return running;
    }
    ClusterId cluster = recorded.map(Quorum::cluster).orElse(null);
    return Optional.of(new EarlierQuorum(cluster, file + " says it was formatted"));
  }

  /** Returns the quorum of the first of these masters that is running. */
  static Optional<EarlierQuorum> running(List<String> addresses, MasterProbe masters)
      throws InterruptedException {
    for (String each : addresses) {
      Optional<ClusterId> cluster = masters.identify(each).map(Identity::cluster);
      if (cluster.isPresent()) {
        return cluster.map(found -> running(each, found));
      }
    }
    return Optional.empty();
  }

  static EarlierQuorum running(String master, ClusterId cluster) {
    return new EarlierQuorum(
        cluster, "the master at " + master + " of cluster " + cluster + " is running");
  }

  /** Returns whether {@code found} is known to be another cluster than this one. */
  boolean isOtherCluster(ClusterId found) {
    return cluster != null && !cluster.equals(found);
  }

  /** Writes the cluster file if that was lost too, because {@code replace-master} needs it. */
  void restoreClusterFile(DeploymentHome home, BootstrapRequest request) throws IOException {
    if (cluster != null && ClusterFile.find(home.configuration()).isEmpty()) {
      request.writeTo(home.configuration(), cluster);
    }
  }
}
