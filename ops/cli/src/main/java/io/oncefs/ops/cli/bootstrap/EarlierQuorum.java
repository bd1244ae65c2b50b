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
 * A quorum that was made with the same line before. No master starts before the directories of all
 * are made: so one that runs proves that a directory here which is empty, or of another cluster,
 * took the place of one that was lost.
 *
 * @param cluster null if nobody knows it any more
 * @param proof what says so
 */
record EarlierQuorum(@Nullable ClusterId cluster, String proof) {

  /** As the file here says, even if a crash has emptied it, or a master that runs. */
  static Optional<EarlierQuorum> find(
      DeploymentHome home, BootstrapRequest invitation, MasterProbe masters)
      throws IOException, InterruptedException {
    Path file = home.configuration();
    Optional<Quorum> made = ClusterFile.find(file);
    Optional<EarlierQuorum> running =
        made.isPresent() ? Optional.empty() : running(invitation.masters(), masters);
    if (running.isPresent() || !Files.exists(file)) {
      return running;
    }
    ClusterId cluster = made.map(Quorum::cluster).orElse(null);
    return Optional.of(new EarlierQuorum(cluster, file + " says it was formatted"));
  }

  /** As one of these masters says. */
  static Optional<EarlierQuorum> running(List<String> asked, MasterProbe masters)
      throws InterruptedException {
    for (String each : asked) {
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

  /** Whether a directory that was made for this cluster is none of its own. */
  boolean isAnother(ClusterId found) {
    return cluster != null && !cluster.equals(found);
  }

  /** Writes the cluster's file if that is lost, too: who replaces a master needs it. */
  void note(DeploymentHome home, BootstrapRequest invitation) throws IOException {
    if (cluster != null && ClusterFile.find(home.configuration()).isEmpty()) {
      ClusterFile.write(home.configuration(), new Quorum(cluster, invitation.masters()));
    }
  }
}
