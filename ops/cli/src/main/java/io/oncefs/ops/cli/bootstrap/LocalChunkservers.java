package io.oncefs.ops.cli.bootstrap;

import com.fasterxml.jackson.databind.JsonNode;
import io.oncefs.common.DataDirectory;
import io.oncefs.ops.cli.admin.Masters;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cli.config.Section;
import io.oncefs.ops.cluster.ChunkserverPorts;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.daemon.ChunkStores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The chunkservers of a cluster that live on this host. */
final class LocalChunkservers {
  private static final String KIND = "chunkserver-";
  private static final int FIRST_PORT = 9650;
  private static final int LAST_PORT = 9950;
  static final int COUNT_MAX = (LAST_PORT - FIRST_PORT) / ChunkserverPorts.COUNT;

  private final DeploymentHome home;
  private final Quorum quorum;
  private final @Nullable String host;
  private final OutputOptions options;
  private final Daemons daemons;

  /**
   * Looks at nothing yet.
   *
   * @param host what those that are started are known by from now on; null for what they were
   */
  LocalChunkservers(
      DeploymentHome home, Quorum quorum, @Nullable String host, OutputOptions options) {
    this.home = home;
    this.quorum = quorum;
    this.host = host;
    this.options = options;
    this.daemons = new Daemons(home);
  }

  List<String> names() throws IOException {
    return home.chunkservers();
  }

  boolean isRunning(String name) throws IOException {
    return daemons.isRunning(name);
  }

  /**
   * Those that do not run, in the order they are started in if not all are wanted: what ran when
   * the machine went down, and {@code stop} had not ended, before the rest; and last what was
   * emptied to be switched off for good, if a master answers.
   */
  List<String> stopped() throws IOException, InterruptedException {
    List<String> stopped = new ArrayList<>();
    for (String each : names()) {
      if (!isRunning(each)) {
        stopped.add(each);
      }
    }
    if (stopped.size() > 1) {
      List<String> interrupted = home.started();
      Set<String> left = leftIfKnown(stopped);
      stopped.sort(
          Comparator.<String, Boolean>comparing(left::contains)
              .thenComparing(each -> !interrupted.contains(each)));
    }
    return stopped;
  }

  /** So many do not run and never have to, as far as a master answers. */
  int switchedOff() throws IOException, InterruptedException {
    int off = 0;
    for (String each : leftIfKnown(names())) {
      off += isRunning(each) ? 0 : 1;
    }
    return off;
  }

  /** Those whose directory is gone, unless a master says that nothing needs them any more. */
  List<String> lost() throws IOException, InterruptedException {
    List<String> lost = new ArrayList<>(home.missingChunkservers());
    if (!lost.isEmpty()) {
      lost.removeAll(leftIfKnown(lost));
    }
    return lost;
  }

  private Set<String> leftIfKnown(List<String> among) throws IOException, InterruptedException {
    try {
      return left(among);
    } catch (CommandFailure nobodyAnswers) {
      return Set.of();
    }
  }

  /**
   * Those that were emptied to be switched off for good, or forgotten, which the masters list no
   * more; their directories may still be here.
   */
  Set<String> left() throws IOException, CommandFailure, InterruptedException {
    return left(names());
  }

  private Set<String> left(List<String> among)
      throws IOException, CommandFailure, InterruptedException {
    Set<String> listed = new HashSet<>();
    Set<String> needed = new HashSet<>();
    for (JsonNode servers : new Masters(quorum.line()).ask("/v1/servers").values()) {
      for (JsonNode each : servers) {
        String address = each.path("address").asText();
        listed.add(address);
        if (!each.path("duty").asText().equals("LEFT")) {
          // The HTTP address stands for all disks of a chunkserver.
          needed.addAll(List.of(address, each.path("http").asText()));
        }
      }
    }
    Set<String> left = new HashSet<>();
    for (String each : among) {
      if (!listed.isEmpty()
          && home.address(each)
              .filter(at -> !needed.contains(at) && !needed.contains(ChunkserverPorts.http(at)))
              .isPresent()) {
        left.add(each);
      }
    }
    return left;
  }

  /**
   * Formats the directory of a chunkserver that never ran if it is empty, as a new mount point is.
   */
  void formatIfNew(String name) throws IOException, CommandFailure {
    if (home.address(name).isEmpty() && DataDirectory.isEmpty(home.data(name))) {
      ChunkStores.format(home.data(name), quorum.cluster());
    }
  }

  /** How one is started that is there. */
  LaunchSpec launch(String name) throws IOException, CommandFailure {
    return LaunchSpec.chunkserver(home, name, address(name));
  }

  /** What it is known by: as it was started last, unless that is to change. */
  String address(String name) throws IOException, CommandFailure {
    Optional<String> before = home.address(name);
    if (before.isPresent() && (host == null || isRunning(name))) {
      return before.get();
    }
    return host() + ":" + name.substring(KIND.length());
  }

  /** What others reach this machine by: other hosts too, unless all masters are on loopback. */
  private String host() throws CommandFailure {
    String told = host == null ? hostOfAMaster() : host;
    OwnAddresses.requireOne(told);
    if (!quorum.masters().stream().allMatch(each -> Quorum.loopback(each).isPresent())) {
      OwnAddresses.requireReachable(
          told,
          "use --host ADDRESS to give this machine's reachable address; hostname -I lists its"
              + " addresses");
    }
    return told;
  }

  private String hostOfAMaster() throws CommandFailure {
    return quorum.masters().stream()
        .filter(Quorum::isHere)
        .map(Quorum::host)
        .findFirst()
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.USAGE,
                    "none of the masters "
                        + quorum.line()
                        + " is on this machine, so the chunkservers have no default address",
                    "use --host ADDRESS to give this machine's reachable address"));
  }

  /**
   * Starts some that are there.
   *
   * @return those that answer
   */
  Set<String> start(List<String> names, IndependentSteps attempts)
      throws IOException, InterruptedException {
    if (!attempts.succeeds(
        () -> ConfigOptions.check(home.configuration(), Section.CHUNKSERVER, options::say))) {
      return Set.of();
    }
    awaitAddresses(names);
    List<LaunchSpec> launches = new ArrayList<>();
    for (String each : names) {
      attempts.succeeds(() -> launches.add(prepare(each)));
    }
    return daemons.start(launches, attempts);
  }

  /** Of those that ran before; for a new one nothing says that it should be there. */
  private void awaitAddresses(List<String> names) throws IOException, InterruptedException {
    Set<String> hosts = new LinkedHashSet<>();
    for (String each : names) {
      home.address(each)
          .map(Quorum::host)
          .ifPresent(before -> hosts.add(host == null ? before : host));
    }
    for (String each : hosts) {
      new OwnAddresses(OwnAddresses.PATIENCE, options::say).awaitOneOf(List.of(each));
    }
  }

  private LaunchSpec prepare(String name) throws IOException, CommandFailure {
    String address = address(name);
    // Without the port for large reads it does.
    Daemons.requireFree(
        Quorum.host(address),
        List.of(Quorum.port(address), Quorum.port(ChunkserverPorts.http(address))));
    options.say("starting " + name);
    home.noteAddress(name, address);
    return LaunchSpec.chunkserver(home, name, address);
  }

  /**
   * Formats another one.
   *
   * @param asked its first port; null for one that is free
   * @return its name
   */
  String make(@Nullable Integer asked) throws IOException, CommandFailure {
    if (!names().isEmpty()
        && !ConfigOptions.of(home.configuration(), Section.CHUNKSERVER)
            .daemon()
            .text("oncefs.chunkserver.dirs")
            .isBlank()) {
      throw new CommandFailure(
          ExitCode.EXISTS,
          "oncefs.chunkserver.dirs lists the disks of "
              + names().get(0)
              + ", so this host runs only that chunkserver",
          "add a disk to that list instead, see oncefs format chunkserver --help");
    }
    String at = host();
    OwnAddresses.require(at);
    int port = asked == null ? freePort(at) : asked;
    Daemons.requireFree(at, ports(port));
    String name = KIND + port;
    ChunkStores.format(home.data(name), quorum.cluster());
    return name;
  }

  private int freePort(String at) throws IOException, CommandFailure {
    List<String> taken = names();
    for (int port = FIRST_PORT; port < LAST_PORT; port += ChunkserverPorts.COUNT) {
      if (taken.contains(KIND + port)) {
        continue;
      }
      if (ports(port).stream().allMatch(each -> Ports.isFree(at, each))) {
        return port;
      }
      options.say("one of the ports from " + port + " on is in use by another program");
    }
    throw new CommandFailure(
        ExitCode.FAILED, "no free port between " + FIRST_PORT + " and " + LAST_PORT, "ss -ltn");
  }

  private static List<Integer> ports(int first) {
    return IntStream.range(first, first + ChunkserverPorts.COUNT).boxed().toList();
  }

  /** A line about one of them. */
  void row(Grid grid, String name, String done) throws IOException, CommandFailure {
    String address = address(name);
    grid.row(
        address,
        ChunkserverPorts.http(address),
        daemons.pid(name).orElse(null),
        home.data(name).toString(),
        done);
  }
}
