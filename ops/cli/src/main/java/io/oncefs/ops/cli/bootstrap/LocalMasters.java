package io.oncefs.ops.cli.bootstrap;

import io.oncefs.master.ratis.storage.MasterIdentity;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.ratis.storage.StorageRefused;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.http.MasterPorts;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks, formats and starts the masters of a quorum on this host. A master that cannot start does
 * not prevent the others from starting.
 */
final class LocalMasters {
  private final DeploymentHome home;
  private final OutputOptions options;
  private final Daemons daemons;
  private final Map<String, State> states = new LinkedHashMap<>();

  /** The state of a master, with the outcome that the table shows for it. */
  private enum State {
    RUNNING("nothing, it runs"),
    STOPPED("started"),
    /** Its directory is empty or absent. */
    EMPTY("formatted and started"),
    /**
     * The master was formatted before, but its directory is now empty or belongs to another
     * cluster.
     */
    LOST("nothing, its directory is lost"),
    /** A restore has replaced its quorum. */
    SUPERSEDED("nothing, it is of another quorum"),
    FAILED("it did not start");

    private final String outcome;

    State(String outcome) {
      this.outcome = outcome;
    }
  }

  /**
   * Reads the state of each master.
   *
   * @param masters the masters' gRPC addresses, as host:port
   */
  LocalMasters(DeploymentHome home, List<String> masters, OutputOptions options)
      throws IOException {
    this.home = home;
    this.options = options;
    this.daemons = new Daemons(home);
    for (String each : masters) {
      State running = daemons.isRunning(Bootstrap.name(each)) ? State.RUNNING : State.STOPPED;
      states.put(each, isEmpty(each) ? State.EMPTY : running);
    }
  }

  private boolean isEmpty(String master) throws IOException {
    try {
      return MasterStorage.identityIn(data(master)).isEmpty();
    } catch (StorageRefused damaged) {
      // The master reports the damage and the remedy when it is started.
      return false;
    }
  }

  private List<String> inState(State... wanted) {
    return states.keySet().stream()
        .filter(each -> Arrays.asList(wanted).contains(states.get(each)))
        .toList();
  }

  /** Returns the masters that are stopped or still to be formatted. */
  List<String> startable() {
    return inState(State.STOPPED, State.EMPTY);
  }

  /** Counts the masters that cannot run without the operator's help. */
  int missing() {
    return inState(State.LOST, State.FAILED).size();
  }

  boolean areAllLost() {
    return inState(State.LOST, State.SUPERSEDED).size() == states.size();
  }

  /** Fails if a port of a startable master is in use. */
  void requireFreePorts() throws CommandFailure {
    for (String each : startable()) {
      requireFreePorts(each);
    }
  }

  /** Fails if a port of this master is in use, and names the process that uses it. */
  static void requireFreePorts(String master) throws CommandFailure {
    List<Integer> ports = new ArrayList<>();
    for (int i = 0; i < MasterPorts.COUNT; i++) {
      ports.add(Quorum.port(master) + i);
    }
    Daemons.requireFree(Quorum.host(master), ports);
  }

  /** Marks the masters that have lost their directories, so that they are not started. */
  void markLost(EarlierQuorum earlier, IndependentSteps steps) throws IOException {
    for (String each : startable()) {
      Optional<String> found =
          isEmpty(each)
              ? Optional.of("is empty")
              : identity(each)
                  .map(MasterIdentity::cluster)
                  .filter(earlier::isOtherCluster)
                  .map(other -> "was formatted for cluster " + other);
      if (found.isPresent()) {
        steps.addFailure(lost(data(each), found.get(), earlier.proof()));
        states.put(each, State.LOST);
      }
    }
  }

  private static CommandFailure lost(Path data, String found, String proof) {
    return new CommandFailure(
        ExitCode.EXISTS,
        data
            + " "
            + found
            + ", but "
            + proof
            + ": this master lost its directory and must not vote again under its old id",
        "put "
            + data
            + " back if it was only moved or not mounted, but never use an older copy; or replace"
            + " the master under a new id: oncefs replace-master --dir "
            + ShellQuote.of(data));
  }

  /**
   * Marks the masters whose quorum was replaced by a restore, so that they are not started.
   *
   * @param masters all masters of the cluster
   */
  void markSuperseded(List<String> masters, IndependentSteps steps)
      throws IOException, InterruptedException {
    List<String> stopped = inState(State.STOPPED);
    if (stopped.isEmpty()) {
      return;
    }
    KnownQuorums known =
        KnownQuorums.of(masters, ConfigOptions.credentialsOf(home.configuration()));
    for (String each : stopped) {
      identity(each).ifPresent(found -> known.add(data(each), found));
    }
    for (String each : stopped) {
      Optional<CommandFailure> refusal =
          identity(each).flatMap(found -> known.refusal(data(each), found));
      if (refusal.isPresent()) {
        steps.addFailure(refusal.get());
        states.put(each, State.SUPERSEDED);
      }
    }
  }

  /** Formats the empty directories. */
  void format(Quorum quorum) throws IOException {
    RealHost host = new RealHost(new HaltOnFault());
    for (String each : inState(State.EMPTY)) {
      MasterStorage.format(
          data(each), quorum.members(), quorum.member(each), host.entropy().nextId());
    }
  }

  void start(IndependentSteps steps) throws InterruptedException {
    List<LaunchSpec> launches = new ArrayList<>();
    for (String each : startable()) {
      steps.tryRun(() -> launches.add(launch(each)));
    }
    Set<String> answering = daemons.start(launches, steps);
    for (String each : startable()) {
      if (!answering.contains(Bootstrap.name(each))) {
        states.put(each, State.FAILED);
      }
    }
  }

  private LaunchSpec launch(String master) throws CommandFailure {
    requireFreePorts(master);
    options.say("starting master " + master);
    return LaunchSpec.master(home, home.configuration(), Bootstrap.name(master), master);
  }

  /** Prints each master's location and outcome. */
  void print() throws IOException {
    Grid grid = Grid.of("master", "id", "http", "pid", "directory", "done");
    for (Map.Entry<String, State> each : states.entrySet()) {
      String master = each.getKey();
      grid.row(
          master,
          id(master),
          MasterPorts.http(master),
          daemons.pid(Bootstrap.name(master)).orElse(null),
          data(master).toString(),
          each.getValue().outcome);
    }
    options.output().print(grid);
  }

  /** Reads the node id from the directory, because a replacement master has a new one. */
  private @Nullable String id(String master) throws IOException {
    return identity(master).map(MasterIdentity::node).map(Object::toString).orElse(null);
  }

  /** Returns empty if the directory is unformatted or damaged. */
  private Optional<MasterIdentity> identity(String master) throws IOException {
    try {
      return MasterStorage.identityIn(data(master));
    } catch (StorageRefused damaged) {
      return Optional.empty();
    }
  }

  private Path data(String master) {
    return home.data(Bootstrap.name(master));
  }
}
