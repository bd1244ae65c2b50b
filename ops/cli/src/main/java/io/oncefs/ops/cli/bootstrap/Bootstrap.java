package io.oncefs.ops.cli.bootstrap;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cli.config.Section;
import io.oncefs.ops.cluster.Await;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.DeploymentTls;
import io.oncefs.ops.cluster.MasterProbe;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.protocol.MasterReply.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * One run of {@code bootstrap-quorum} on one host. No master is started before the directories of
 * all are made: so a cluster that answers proves that an empty directory was lost, not new.
 */
final class Bootstrap {
  private static final Duration LEADER_LIMIT = Duration.ofSeconds(60);

  private final DeploymentHome home;
  private final BootstrapRequest invitation;
  private final OutputOptions options;
  private final Duration limit;

  Bootstrap(
      DeploymentHome home, BootstrapRequest invitation, OutputOptions options, Duration limit) {
    this.home = home;
    this.invitation = invitation;
    this.options = options;
    this.limit = limit;
  }

  void run() throws Exception {
    awaitAddress();
    List<String> here = invitation.here();
    if (here.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE, "none of " + invitation.line() + " is an address of this machine");
    }
    HomeLock.in(home, () -> run(here));
  }

  /** Of this host, which is one of them if the same line was run here before. */
  private void awaitAddress() throws IOException, InterruptedException {
    List<String> masters = invitation.masters();
    if (ClusterFile.find(home.configuration())
        .map(Quorum::masters)
        .filter(masters::equals)
        .isPresent()) {
      Duration patience = Collections.min(List.of(limit, OwnAddresses.PATIENCE));
      new OwnAddresses(patience, options::say)
          .awaitOneOf(masters.stream().map(Quorum::host).distinct().toList());
    }
  }

  private boolean run(List<String> here) throws IOException, InterruptedException, CommandFailure {
    requireSameMasters();
    if (Files.exists(home.configuration())) {
      ConfigOptions.check(home.configuration(), Section.MASTER, options::say);
    }
    try (MasterProbe masters = new MasterProbe()) {
      run(new LocalMasters(home, here, options), masters);
    }
    return true;
  }

  private void run(LocalMasters local, MasterProbe masters)
      throws IOException, InterruptedException, CommandFailure {
    if (!Files.exists(home.configuration())) {
      requireReachable();
      local.requireFreePorts();
    }
    IndependentSteps attempts = new IndependentSteps();
    lose(EarlierQuorum.find(home, invitation, masters), local, attempts);
    local.giveUp(invitation.masters(), attempts);
    if (!local.areAllLost()) {
      List<String> others = invitation.elsewhere();
      NewQuorum quorum = new NewQuorum(home, invitation, others, masters, limit, options::say);
      lose(quorum.make(local), local, attempts);
    }
    if (!local.areAllLost()) {
      local.start(attempts);
      if (isMajority(local)) {
        attempts.succeeds(() -> awaitLeader(masters));
      }
      local.print();
    }
    if (!isMajority(local) && !somebodyLeads(masters)) {
      attempts.failed(noMajority(local));
    }
    attempts.requireAll();
    sayNext(local);
  }

  private void requireSameMasters() throws IOException, CommandFailure {
    Optional<Quorum> before = ClusterFile.find(home.configuration());
    if (before.isPresent() && !before.get().masters().equals(invitation.masters())) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          home.directory()
              + " belongs to the masters "
              + before.get().line()
              + ", not to "
              + invitation.line(),
          "choose another --dir");
    }
  }

  /** The hosts would wait for each other without end, and so would the masters. */
  private void requireReachable() throws CommandFailure {
    if (invitation.elsewhere().isEmpty()) {
      return;
    }
    for (String each : invitation.here()) {
      OwnAddresses.requireReachable(
          Quorum.host(each),
          "use this machine's address in the list of masters on every host, or correct /etc/hosts"
              + " here");
    }
  }

  /** What took the place of a directory of an earlier quorum is not started. */
  private void lose(Optional<EarlierQuorum> earlier, LocalMasters local, IndependentSteps attempts)
      throws IOException {
    if (earlier.isPresent()) {
      earlier.get().note(home, invitation);
      local.lose(earlier.get(), attempts);
    }
  }

  /** Whether a majority may run; of other hosts nothing is known. */
  private boolean isMajority(LocalMasters local) {
    int all = invitation.masters().size();
    return 2 * (all - local.missing()) > all;
  }

  private CommandFailure noMajority(LocalMasters local) {
    return new CommandFailure(
        ExitCode.UNAVAILABLE,
        local.missing()
            + " of "
            + invitation.masters().size()
            + " masters are missing: a majority must be running to elect a leader or replace a"
            + " master",
        "bring the missing masters back; if a majority is permanently lost, see oncefs metadata"
            + " restore --help; after a restore, see oncefs replace-master --help");
  }

  /** One that was restored does so alone. */
  private boolean somebodyLeads(MasterProbe masters) throws InterruptedException {
    for (String each : invitation.masters()) {
      if (masters.identify(each).filter(Identity::leader).isPresent()) {
        return true;
      }
    }
    return false;
  }

  private void awaitLeader(MasterProbe masters) throws InterruptedException, CommandFailure {
    try {
      Await.until(
          "a leader among " + invitation.line(),
          invitation.elsewhere().isEmpty() ? LEADER_LIMIT : limit,
          () -> somebodyLeads(masters));
    } catch (Await.TookTooLong late) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          String.valueOf(late.getMessage()),
          "oncefs raft status --config " + ShellQuote.of(home.configuration()),
          late);
    }
  }

  private void sayNext(LocalMasters local) throws IOException {
    options.say(local.startable().isEmpty() ? "nothing was changed" : "the quorum has a leader");
    options.say("cluster " + ClusterFile.read(home.configuration()).cluster() + ", next:");
    options.say("  oncefs add-chunkserver --dir " + ShellQuote.of(home.directory()) + " --count 3");
    options.say("  oncefs raft status --config " + ShellQuote.of(home.configuration()));
    options.say(
        "  " + DeploymentTls.curl(MasterPorts.http(invitation.here().get(0)), "/raft/status"));
    options.say("  oncefs stop --dir " + ShellQuote.of(home.directory()));
  }

  static String name(String master) {
    return "master-" + Quorum.port(master);
  }
}
