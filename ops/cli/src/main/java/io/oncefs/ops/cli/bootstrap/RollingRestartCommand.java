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
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.ops.http.Route;
import io.oncefs.ops.http.ServerVersion;
import io.oncefs.protocol.cluster.FeatureLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code rolling-restart}: restarts the servers on this machine one at a time. */
@Command(
    name = "rolling-restart",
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
  private static final String RESTARTED = "restarted";
  private static final int TRANSFER_ATTEMPTS_MAX = 3;
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(90);

  private static final Duration REPLICATION_TIMEOUT = Duration.ofMinutes(10);

  @Mixin private OutputOptions options = new OutputOptions();
  @Mixin private HomeOptions homeOptions = new HomeOptions();

  @Parameters(
      paramLabel = "SERVER",
      arity = "0..*",
      description = "Servers to restart, such as master-9640. Default: all in the directory.")
  private List<String> selected = List.of();

  @Override
  public Integer call() throws Exception {
    Quorum quorum = homeOptions.quorum();
    DeploymentHome home = homeOptions.home();
    return HomeLock.withLock(home, () -> run(home, quorum));
  }

  private int run(DeploymentHome home, Quorum quorum)
      throws IOException, InterruptedException, CommandFailure {
    Daemons daemons = new Daemons(home);
    LocalChunkservers chunkservers = new LocalChunkservers(home, quorum, null, options);
    List<String> wanted = selected.isEmpty() ? localServers(home, quorum) : selected;
    Masters masters =
        new Masters(quorum.masterList(), ConfigOptions.credentialsOf(home.configuration()));
    List<String> down = notRunning(wanted, daemons);
    if (selected.isEmpty() && !down.isEmpty() && down.size() < wanted.size()) {
      Set<String> decommissioned = chunkservers.decommissioned();
      down.removeAll(decommissioned);
      wanted.removeAll(decommissioned);
    }
    requireNoneDown(down, wanted);
    for (String each : selected) {
      if (!localServers(home, quorum).contains(each) && !home.gateways().contains(each)) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "nothing was restarted: "
                + each
                + " is neither a chunkserver, a gateway nor one of oncefs.masters");
      }
    }
    // Preparing a launch checks its settings, so that no server is stopped if one could not start.
    Map<String, LaunchSpec> launches = new HashMap<>();
    for (String each : quorum.masters()) {
      String name = Bootstrap.name(each);
      if (wanted.contains(name) && Quorum.isLocal(each)) {
        launches.put(name, LaunchSpec.master(home, home.configuration(), name, each));
      }
    }
    for (String each : chunkservers.names()) {
      if (wanted.contains(each)) {
        chunkservers.checkStoreKind(each);
        launches.put(each, chunkservers.launch(each));
      }
    }
    List<LaunchSpec> gateways = new ArrayList<>();
    for (String each : home.gateways()) {
      if (selected.isEmpty() ? daemons.isRunning(each) : selected.contains(each)) {
        gateways.add(
            LaunchSpec.gateway(home, each, HostPort.parse(home.address(each).orElseThrow())));
      }
    }
    requireWindow(
        masters.fetch(Route.VERSION.path()).entrySet().stream()
            .map(each -> ServerVersion.of(each.getKey(), each.getValue()))
            .toList());
    String token = ConfigOptions.of(home.configuration(), Section.SHARED).adminToken();
    QuorumChanges changes = new QuorumChanges(masters, token);
    StopWait gate = new StopWait(masters, changes, options::say);
    Grid grid = Grid.of("server", "pid", "done");
    for (String each : leaderLast(quorum, changes)) {
      LaunchSpec launch = launches.get(Bootstrap.name(each));
      if (launch != null) {
        gate.awaitMaster(launch.name(), READY_TIMEOUT);
        transferLeadership(changes, each, options::say);
        restart(home, launch, grid);
      }
    }
    for (String each : chunkservers.names()) {
      LaunchSpec launch = launches.get(each);
      if (launch != null) {
        gate.awaitChunkserver(each, chunkservers.address(each), REPLICATION_TIMEOUT);
        restartChunkserver(home, quorum, launch, grid);
      }
    }
    for (LaunchSpec each : gateways) {
      restart(home, each, grid);
    }
    options.output().print(grid);
    return ExitCode.OK.number();
  }

  /** Refuses a cluster that this version would not serve before all its servers are restarted. */
  static void requireWindow(List<ServerVersion> masters) throws CommandFailure {
    int floor = FeatureLevel.FLOOR.number();
    int oldest = FeatureLevel.LATEST.number();
    int level = 0;
    for (ServerVersion each : masters) {
      oldest = Math.min(oldest, Objects.requireNonNullElse(each.masterFormat(), 0));
      level = Math.max(level, Objects.requireNonNullElse(each.featureLevel(), 0));
    }
    if (oldest < floor) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          "nothing was restarted: a master is too old for a rolling upgrade; stop all servers on"
              + " all hosts, and then start them with this version",
          "oncefs version --servers");
    } else if (oldest < FeatureLevel.LATEST.number() && level < floor) {
      // A leader of this version would raise the level by itself, but an older one does not.
      throw new CommandFailure(
          ExitCode.EXISTS,
          "nothing was restarted: the last upgrade is not finished; first raise the feature level"
              + " to "
              + floor
              + " with the commands of the masters' version",
          "oncefs feature-level show");
    }
  }

  /** Returns the servers of this cluster that have a directory on this machine. */
  private static List<String> localServers(DeploymentHome home, Quorum quorum) throws IOException {
    List<String> voting =
        quorum.masters().stream().filter(Quorum::isLocal).map(Bootstrap::name).toList();
    List<String> localServers = new ArrayList<>(home.masters());
    localServers.retainAll(voting);
    localServers.addAll(home.chunkservers());
    return localServers;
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

  private void requireNoneDown(List<String> down, List<String> wanted) throws CommandFailure {
    String directory = ShellQuote.of(homeOptions.home().directory());
    String start =
        "start the masters: oncefs bootstrap-quorum --existing --dir "
            + directory
            + "; start the chunkservers: oncefs add-chunkserver --existing --dir "
            + directory;
    if (selected.isEmpty() && down.size() == wanted.size()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND, "no server is running in " + homeOptions.home().directory(), start);
    }
    if (!down.isEmpty()) {
      throw new CommandFailure(
          selected.isEmpty() ? ExitCode.UNHEALTHY : ExitCode.NOT_FOUND,
          "nothing was restarted: " + String.join(", ", down) + " is not running here",
          start + "; or name the servers to restart");
    }
  }

  private static List<String> leaderLast(Quorum quorum, QuorumChanges changes)
      throws CommandFailure, InterruptedException {
    String leader = MasterPorts.grpcOfRaft(changes.leader().at("/node/address").asText());
    List<String> localServers =
        new ArrayList<>(quorum.masters().stream().filter(Quorum::isLocal).toList());
    localServers.sort((a, b) -> Boolean.compare(a.equals(leader), b.equals(leader)));
    return localServers;
  }

  /**
   * Transfers leadership if this master is the leader. A master that was started with another admin
   * token refuses the request, but transfers leadership by itself when it stops. If another master
   * than the chosen one wins the election, the transfer fails, but has served its purpose. A
   * successor that has just restarted on a busy machine can be too slow, so a failure is retried.
   */
  static void transferLeadership(QuorumChanges changes, String master, Consumer<String> progress)
      throws CommandFailure, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      JsonNode status = changes.leader();
      Optional<String> next = QuorumChanges.successor(status);
      if (!isStatusOf(status, master) || next.isEmpty()) {
        return;
      }
      try {
        changes.transfer(next.get());
        return;
      } catch (CommandFailure refused) {
        if (refused.code() == ExitCode.DENIED) {
          progress.accept(master + " stays the leader until it stops: " + refused.getMessage());
          return;
        }
        if (attempt >= TRANSFER_ATTEMPTS_MAX && isStatusOf(changes.leader(), master)) {
          throw refused;
        }
      }
    }
  }

  private static boolean isStatusOf(JsonNode status, String master) {
    return status.at("/node/address").asText().equals(MasterPorts.raft(master));
  }

  /** Fails if the restart cost a disk, so that the same mistake does not go on to other hosts. */
  private void restartChunkserver(DeploymentHome home, Quorum quorum, LaunchSpec launch, Grid grid)
      throws IOException, InterruptedException, CommandFailure {
    ListedDisks disks = new ListedDisks(home, quorum, options::say);
    Set<String> served = disks.serving(launch.http());
    Long pid = restart(home, launch);
    Set<String> failed = disks.warnOfFailed(launch.name(), launch.http());
    List<String> lost = failed.stream().filter(served::contains).toList();
    if (!lost.isEmpty()) {
      throw new CommandFailure(
          ExitCode.UNHEALTHY,
          launch.name() + " came back without " + String.join(", ", lost),
          "tail " + ShellQuote.of(home.log(launch.name())));
    }
    grid.row(launch.name(), pid, ListedDisks.qualify(RESTARTED, failed));
  }

  private void restart(DeploymentHome home, LaunchSpec launch, Grid grid)
      throws IOException, InterruptedException, CommandFailure {
    grid.row(launch.name(), restart(home, launch), RESTARTED);
  }

  /** Restarts a server, waits until it is ready, and returns its process id. */
  private @Nullable Long restart(DeploymentHome home, LaunchSpec launch)
      throws IOException, InterruptedException, CommandFailure {
    Daemons daemons = new Daemons(home);
    options.say("restarting " + launch.name());
    IndependentSteps steps = new IndependentSteps();
    daemons.stop(List.of(launch.name()), steps);
    steps.throwIfAnyFailed();
    daemons.start(launch);

    try {
      Await.until(
          launch.name() + " to be ready",
          READY_TIMEOUT,
          () -> Readiness.of(launch.admin(), launch.http()));
    } catch (Await.TimedOut timeout) {
      throw new CommandFailure(
          ExitCode.UNAVAILABLE,
          String.valueOf(timeout.getMessage()),
          "tail " + ShellQuote.of(home.log(launch.name())),
          timeout);
    }
    return daemons.pid(launch.name()).orElse(null);
  }
}
