package io.oncefs.ops.cli.bootstrap;

import io.oncefs.master.ratis.storage.MasterIdentity;
import io.oncefs.master.ratis.storage.MasterStorage;
import io.oncefs.master.ratis.storage.StorageRefused;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShellQuote;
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
 * The masters of a quorum that live on this host: what there is of them, and what becomes of them.
 * One that cannot be started keeps no other from it.
 */
final class LocalMasters {
  private final DeploymentHome home;
  private final OutputOptions options;
  private final Daemons daemons;
  private final Map<String, State> states = new LinkedHashMap<>();

  /** How one was found, or what came of it, with what the table says was done about it. */
  private enum State {
    RUNS("nothing, it runs"),
    STOPPED("started"),
    /** There is nothing in its directory, if there is one. */
    EMPTY("formatted and started"),
    /** There was something else in it. */
    LOST("nothing, its directory is lost"),
    /** Another quorum goes on, without it. */
    GIVEN_UP("nothing, it is of another quorum"),
    FAILED("it did not start");

    private final String done;

    State(String done) {
      this.done = done;
    }
  }

  /**
   * Looks at them.
   *
   * @param masters host:port of their gRPC services
   */
  LocalMasters(DeploymentHome home, List<String> masters, OutputOptions options)
      throws IOException {
    this.home = home;
    this.options = options;
    this.daemons = new Daemons(home);
    for (String each : masters) {
      State running = daemons.isRunning(Bootstrap.name(each)) ? State.RUNS : State.STOPPED;
      states.put(each, isEmpty(each) ? State.EMPTY : running);
    }
  }

  private boolean isEmpty(String master) throws IOException {
    try {
      return MasterStorage.identityIn(data(master)).isEmpty();
    } catch (StorageRefused damaged) {
      // The master says so itself when it is started, and what helps.
      return false;
    }
  }

  private List<String> in(State... wanted) {
    return states.keySet().stream()
        .filter(each -> Arrays.asList(wanted).contains(states.get(each)))
        .toList();
  }

  /** Those that are there, or can be made, and do not run. */
  List<String> startable() {
    return in(State.STOPPED, State.EMPTY);
  }

  /** Those that do not run, and will not before somebody has seen to them. */
  int missing() {
    return in(State.LOST, State.FAILED).size();
  }

  boolean areAllLost() {
    return in(State.LOST, State.GIVEN_UP).size() == states.size();
  }

  /** Fails if another process has a port that one of them will need. */
  void requireFreePorts() throws CommandFailure {
    for (String each : startable()) {
      requireFreePorts(each);
    }
  }

  /** Fails if something uses a port of this master, and says what. */
  static void requireFreePorts(String master) throws CommandFailure {
    List<Integer> ports = new ArrayList<>();
    for (int i = 0; i < MasterPorts.COUNT; i++) {
      ports.add(Quorum.port(master) + i);
    }
    Daemons.requireFree(Quorum.host(master), ports);
  }

  /** Those whose directory took the place of one that was lost are not started. */
  void lose(EarlierQuorum earlier, IndependentSteps attempts) throws IOException {
    for (String each : startable()) {
      Optional<String> found =
          isEmpty(each)
              ? Optional.of("is empty")
              : identity(each)
                  .map(MasterIdentity::cluster)
                  .filter(earlier::isAnother)
                  .map(another -> "was formatted for cluster " + another);
      if (found.isPresent()) {
        attempts.failed(lost(data(each), found.get(), earlier.proof()));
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
   * Those whose quorum was given up are not started.
   *
   * @param masters all of the cluster
   */
  void giveUp(List<String> masters, IndependentSteps attempts)
      throws IOException, InterruptedException {
    List<String> stopped = in(State.STOPPED);
    if (stopped.isEmpty()) {
      return;
    }
    KnownQuorums known = KnownQuorums.of(masters);
    for (String each : stopped) {
      identity(each).ifPresent(found -> known.add(data(each), found));
    }
    for (String each : stopped) {
      Optional<CommandFailure> refusal =
          identity(each).flatMap(found -> known.refusal(data(each), found));
      if (refusal.isPresent()) {
        attempts.failed(refusal.get());
        states.put(each, State.GIVEN_UP);
      }
    }
  }

  /** Makes the directories of the empty ones. */
  void format(Quorum quorum) throws IOException {
    RealHost host = new RealHost(new HaltOnFault());
    for (String each : in(State.EMPTY)) {
      MasterStorage.format(
          data(each), quorum.members(), quorum.member(each), host.entropy().nextId());
    }
  }

  void start(IndependentSteps attempts) throws InterruptedException {
    List<LaunchSpec> launches = new ArrayList<>();
    for (String each : startable()) {
      attempts.succeeds(() -> launches.add(launch(each)));
    }
    Set<String> answering = daemons.start(launches, attempts);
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

  /** Says of each where it is and what was done. */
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
          each.getValue().done);
    }
    options.output().print(grid);
  }

  /** A master that replaced another has an id of its own, which its directory tells. */
  private @Nullable String id(String master) throws IOException {
    return identity(master).map(MasterIdentity::node).map(Object::toString).orElse(null);
  }

  /** Empty also if it is damaged. */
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
