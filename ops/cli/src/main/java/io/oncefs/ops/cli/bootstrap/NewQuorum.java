package io.oncefs.ops.cli.bootstrap;

import io.oncefs.common.ClusterId;
import io.oncefs.master.ratis.storage.MasterIdentity;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cluster.Await;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.MasterProbe;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.config.Quorum;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Formats the masters on this host, in agreement with the other hosts. Meanwhile a master may start
 * to answer, and reveal that the quorum is not new.
 */
final class NewQuorum {
  private final DeploymentHome home;
  private final BootstrapRequest request;
  private final List<String> others;
  private final MasterProbe masters;
  private final Duration timeout;
  private final Consumer<String> progress;
  private @Nullable ClusterId chosen;
  private @Nullable EarlierQuorum earlier;

  /**
   * Creates the step without running it.
   *
   * @param others the masters on other hosts
   * @param timeout how long to wait for those hosts
   * @param progress receives a message before each wait
   */
  NewQuorum(
      DeploymentHome home,
      BootstrapRequest request,
      List<String> others,
      MasterProbe masters,
      Duration timeout,
      Consumer<String> progress) {
    this.home = home;
    this.request = request;
    this.others = List.copyOf(others);
    this.masters = masters;
    this.timeout = timeout;
    this.progress = progress;
  }

  /**
   * Formats the empty directories, and waits until all hosts have done so.
   *
   * @return the quorum that is already running, or empty if the new one may be started
   */
  Optional<EarlierQuorum> format(LocalMasters local)
      throws IOException, InterruptedException, CommandFailure {
    Optional<ClusterId> cluster = cluster();
    if (cluster.isPresent()) {
      Quorum quorum = new Quorum(cluster.get(), request.masters());
      local.format(quorum);
      awaitOtherHosts(quorum, local.startable());
      if (earlier == null && ClusterFile.find(home.configuration()).isEmpty()) {
        request.writeTo(home.configuration(), quorum.cluster());
      }
    }
    return Optional.ofNullable(earlier);
  }

  /**
   * Returns the cluster id of an earlier run, or else the one that the first master's host chooses.
   * Returns empty if the quorum turns out to be running already.
   */
  private Optional<ClusterId> cluster() throws IOException, InterruptedException, CommandFailure {
    Optional<ClusterId> recordedCluster = recordedCluster();
    if (recordedCluster.isEmpty() && !others.isEmpty()) {
      recordedCluster = Rendezvous.chosen(request, others, masters.credentials());
    }
    if (recordedCluster.isPresent()) {
      return recordedCluster;
    }
    String first = request.masters().get(0);
    if (!others.contains(first)) {
      return Optional.of(new ClusterId(new RealHost(new HaltOnFault()).entropy().nextId()));
    }
    progress.accept(
        "waiting for " + first + " to choose the cluster's id: run the same command there");
    await(first + " to choose the cluster's id", this::isChosen);
    return Optional.ofNullable(chosen);
  }

  private boolean isChosen() throws InterruptedException {
    chosen = Rendezvous.chosen(request, others, masters.credentials()).orElse(null);
    if (chosen == null) {
      earlier = EarlierQuorum.running(others, masters).orElse(null);
    }
    return chosen != null || earlier != null;
  }

  private Optional<ClusterId> recordedCluster() throws IOException {
    Optional<Quorum> recorded = ClusterFile.find(home.configuration());
    if (recorded.isPresent()) {
      return recorded.map(Quorum::cluster);
    }
    for (String each : home.masters()) {
      Optional<MasterIdentity> interrupted = MasterStorage.identityIn(home.data(each));
      if (interrupted.isPresent()) {
        return interrupted.map(MasterIdentity::cluster);
      }
    }
    return Optional.empty();
  }

  private void awaitOtherHosts(Quorum quorum, List<String> stopped)
      throws IOException, InterruptedException, CommandFailure {
    if (others.isEmpty() || stopped.isEmpty() || Files.exists(home.configuration())) {
      return;
    }
    try (Rendezvous rendezvous = Rendezvous.open(request, quorum.cluster(), stopped, masters)) {
      String missing = String.join(", ", rendezvous.missing(others));
      progress.accept("waiting for " + missing + ": run the same command there");
      await(
          "the same command to be run for " + String.join(", ", others),
          () -> rendezvous.missing(others).isEmpty() || rendezvous.hasConflict());
      rendezvous.requireAgreement();
      earlier = rendezvous.earlier().orElse(null);
    }
  }

  private void await(String what, Await.Condition condition)
      throws InterruptedException, CommandFailure {
    try {
      Await.until(what, timeout, condition);
    } catch (Await.TimedOut expired) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          String.valueOf(expired.getMessage()),
          "run the same command there, then repeat it here",
          expired);
    }
  }
}
