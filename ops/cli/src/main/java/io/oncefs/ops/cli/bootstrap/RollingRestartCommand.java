package io.oncefs.ops.cli.bootstrap;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.common.HostPort;
import io.oncefs.ops.cli.admin.Masters;
import io.oncefs.ops.cli.admin.QuorumChanges;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cli.config.Section;
import io.oncefs.ops.cluster.Await;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.Readiness;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.ops.http.MasterPorts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code rolling-restart}. */
@Command(
    name = "rolling-restart",
    mixinStandardHelpOptions = true,
    description =
        "Restarts the servers on this machine one at a time. Masters go first, each only while a"
            + " majority runs without it. The leader is the last master, and transfers leadership"
            + " first. A chunkserver is restarted only while every chunk has two good replicas,"
            + " open chunks have as many replicas as possible, and new chunks can be placed without"
            + " it. The command waits until each server is ready, and stops at the first that does"
            + " not come back. If a server on this machine is already down, you must name the"
            + " servers to restart.",
    footer = "oncefs rolling-restart --dir /data/oncefs")
public final class RollingRestartCommand implements Callable<Integer> {
  private static final Duration READY_LIMIT = Duration.ofSeconds(90);

  private static final Duration COPIED_LIMIT = Duration.ofMinutes(10);

  @Mixin private OutputOptions options = new OutputOptions();
  @Mixin private HomeOptions where = new HomeOptions();

  @Parameters(
      paramLabel = "SERVER",
      arity = "0..*",
      description = "Servers to restart, such as master-9640. Default: all in the directory.")
  private List<String> chosen = List.of();

  @Override
  public Integer call() throws Exception {
    Quorum quorum = where.quorum();
    DeploymentHome home = where.home();
    return HomeLock.in(home, () -> run(home, quorum));
  }

  private int run(DeploymentHome home, Quorum quorum)
      throws IOException, InterruptedException, CommandFailure {
    Daemons daemons = new Daemons(home);
    LocalChunkservers chunkservers = new LocalChunkservers(home, quorum, null, options);
    List<String> wanted = chosen.isEmpty() ? here(home, quorum) : chosen;
    Masters masters = new Masters(quorum.line());
    List<String> down = notRunning(wanted, daemons);
    if (chosen.isEmpty() && !down.isEmpty() && down.size() < wanted.size()) {
      Set<String> left = chunkservers.left();
      down.removeAll(left);
      wanted.removeAll(left);
    }
    requireNone(down, wanted);
    String token = ConfigOptions.of(home.configuration(), Section.SHARED).adminToken();
    QuorumChanges changes = new QuorumChanges(masters, token);
    StopWait gate = new StopWait(masters, changes, options::say);
    Grid grid = Grid.of("server", "pid", "done");
    for (String each : leaderLast(quorum, changes)) {
      String name = Bootstrap.name(each);
      if (wanted.contains(name)) {
        gate.awaitMaster(name, READY_LIMIT);
        giveLeadershipAway(changes, each, options::say);
        restart(home, LaunchSpec.master(home, home.configuration(), name, each), grid);
      }
    }
    for (String each : chunkservers.names()) {
      if (wanted.contains(each)) {
        gate.awaitChunkserver(each, chunkservers.address(each), COPIED_LIMIT);
        restart(home, chunkservers.launch(each), grid);
      }
    }
    for (String each : home.gateways()) {
      if (chosen.isEmpty() ? daemons.isRunning(each) : chosen.contains(each)) {
        HostPort address = HostPort.parse(home.address(each).orElseThrow());
        restart(home, LaunchSpec.gateway(home, each, address), grid);
      }
    }
    options.output().print(grid);
    return ExitCode.OK.number();
  }

  /** The servers of this cluster that have a directory here. */
  private static List<String> here(DeploymentHome home, Quorum quorum) throws IOException {
    List<String> voting =
        quorum.masters().stream().filter(Quorum::isHere).map(Bootstrap::name).toList();
    List<String> here = new ArrayList<>(home.masters());
    here.retainAll(voting);
    here.addAll(home.chunkservers());
    return here;
  }

  private static List<String> notRunning(List<String> wanted, Daemons daemons) throws IOException {
    List<String> down = new ArrayList<>();
    for (String each : wanted) {
      if (!daemons.isRunning(each)) {
        down.add(each);
      }
    }
    return down;
  }

  private void requireNone(List<String> down, List<String> wanted) throws CommandFailure {
    String directory = ShellQuote.of(where.home().directory());
    String start =
        "start the masters: oncefs bootstrap-quorum --existing --dir "
            + directory
            + "; start the chunkservers: oncefs add-chunkserver --existing --dir "
            + directory;
    if (chosen.isEmpty() && down.size() == wanted.size()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND, "no server is running in " + where.home().directory(), start);
    }
    if (!down.isEmpty()) {
      throw new CommandFailure(
          chosen.isEmpty() ? ExitCode.UNHEALTHY : ExitCode.NOT_FOUND,
          "nothing was restarted: " + String.join(", ", down) + " is not running here",
          start + "; or name the servers to restart");
    }
  }

  private static List<String> leaderLast(Quorum quorum, QuorumChanges changes)
      throws CommandFailure, InterruptedException {
    String leader = MasterPorts.grpcOfRaft(changes.leader().at("/node/address").asText());
    List<String> here = new ArrayList<>(quorum.masters().stream().filter(Quorum::isHere).toList());
    here.sort((a, b) -> Boolean.compare(a.equals(leader), b.equals(leader)));
    return here;
  }

  /**
   * If it leads. One that runs with another token than is configured by now takes no such request:
   * it does so unasked when it is to end.
   */
  static void giveLeadershipAway(QuorumChanges changes, String master, Consumer<String> say)
      throws CommandFailure, InterruptedException {
    JsonNode status = changes.leader();
    if (status.at("/node/address").asText().equals(MasterPorts.raft(master))) {
      Optional<String> next = QuorumChanges.successor(status);
      if (next.isPresent()) {
        try {
          changes.transfer(next.get());
        } catch (CommandFailure refused) {
          if (refused.code() != ExitCode.DENIED) {
            throw refused;
          }
          say.accept(master + " stays the leader until it stops: " + refused.getMessage());
        }
      }
    }
  }

  private void restart(DeploymentHome home, LaunchSpec launch, Grid grid)
      throws IOException, InterruptedException, CommandFailure {
    Daemons daemons = new Daemons(home);
    options.say("restarting " + launch.name());
    IndependentSteps ending = new IndependentSteps();
    daemons.stop(List.of(launch.name()), ending);
    ending.requireAll();
    daemons.start(launch);
    AdminClient admin = new AdminClient();
    try {
      Await.until(
          launch.name() + " to be ready", READY_LIMIT, () -> Readiness.of(admin, launch.http()));
    } catch (Await.TookTooLong late) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          String.valueOf(late.getMessage()),
          "tail " + ShellQuote.of(home.log(launch.name())),
          late);
    }
    grid.row(launch.name(), daemons.pid(launch.name()).orElse(null), "restarted");
  }
}
