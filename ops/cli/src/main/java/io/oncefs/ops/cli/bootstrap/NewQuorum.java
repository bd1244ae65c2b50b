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
 * Makes the directories of the masters that live here, together with the other hosts. That the
 * quorum is not new may show only now, when masters answer that did not before.
 */
final class NewQuorum {
  private final DeploymentHome home;
  private final BootstrapRequest invitation;
  private final List<String> others;
  private final MasterProbe masters;
  private final Duration limit;
  private final Consumer<String> say;
  private @Nullable ClusterId chosen;
  private @Nullable EarlierQuorum earlier;

  /**
   * Nothing is made yet.
   *
   * @param others the masters that live elsewhere
   * @param limit how long their hosts are waited for
   * @param say hears what is waited for
   */
  NewQuorum(
      DeploymentHome home,
      BootstrapRequest invitation,
      List<String> others,
      MasterProbe masters,
      Duration limit,
      Consumer<String> say) {
    this.home = home;
    this.invitation = invitation;
    this.others = List.copyOf(others);
    this.masters = masters;
    this.limit = limit;
    this.say = say;
  }

  /**
   * Makes what is missing, and returns when all hosts have done so.
   *
   * @return the quorum that runs already; empty if this one may be started
   */
  Optional<EarlierQuorum> make(LocalMasters local)
      throws IOException, InterruptedException, CommandFailure {
    Optional<ClusterId> cluster = cluster();
    if (cluster.isPresent()) {
      Quorum quorum = new Quorum(cluster.get(), invitation.masters());
      local.format(quorum);
      meetTheOthers(quorum, local.startable());
      if (earlier == null && ClusterFile.find(home.configuration()).isEmpty()) {
        ClusterFile.write(home.configuration(), quorum);
      }
    }
    return Optional.ofNullable(earlier);
  }

  /**
   * What an earlier run here has chosen, else what the host of the first master chooses; empty if
   * there is nothing to choose any more.
   */
  private Optional<ClusterId> cluster() throws IOException, InterruptedException, CommandFailure {
    Optional<ClusterId> known = known();
    if (known.isEmpty() && !others.isEmpty()) {
      known = Rendezvous.chosen(invitation, others);
    }
    if (known.isPresent()) {
      return known;
    }
    String first = invitation.masters().get(0);
    if (!others.contains(first)) {
      return Optional.of(new ClusterId(new RealHost(new HaltOnFault()).entropy().nextId()));
    }
    say.accept("waiting for " + first + " to choose the cluster's id: run the same command there");
    await(first + " to choose the cluster's id", this::isChosen);
    return Optional.ofNullable(chosen);
  }

  private boolean isChosen() throws InterruptedException {
    chosen = Rendezvous.chosen(invitation, others).orElse(null);
    if (chosen == null) {
      earlier = EarlierQuorum.running(others, masters).orElse(null);
    }
    return chosen != null || earlier != null;
  }

  private Optional<ClusterId> known() throws IOException {
    Optional<Quorum> made = ClusterFile.find(home.configuration());
    if (made.isPresent()) {
      return made.map(Quorum::cluster);
    }
    for (String each : home.masters()) {
      Optional<MasterIdentity> interrupted = MasterStorage.identityIn(home.data(each));
      if (interrupted.isPresent()) {
        return interrupted.map(MasterIdentity::cluster);
      }
    }
    return Optional.empty();
  }

  private void meetTheOthers(Quorum quorum, List<String> stopped)
      throws IOException, InterruptedException, CommandFailure {
    if (others.isEmpty() || stopped.isEmpty() || Files.exists(home.configuration())) {
      return;
    }
    try (Rendezvous rendezvous = Rendezvous.open(invitation, quorum.cluster(), stopped, masters)) {
      String missing = String.join(", ", rendezvous.missing(others));
      say.accept("waiting for " + missing + ": run the same command there");
      await(
          "the same command to be run for " + String.join(", ", others),
          () -> rendezvous.missing(others).isEmpty() || rendezvous.isInVain());
      rendezvous.requireAgreement();
      earlier = rendezvous.earlier().orElse(null);
    }
  }

  private void await(String what, Await.Condition condition)
      throws InterruptedException, CommandFailure {
    try {
      Await.until(what, limit, condition);
    } catch (Await.TookTooLong late) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          String.valueOf(late.getMessage()),
          "run the same command there, then repeat it here",
          late);
    }
  }
}
