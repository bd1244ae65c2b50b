package io.oncefs.ops.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.oncefs.common.DataDirectory;
import io.oncefs.master.tables.DurableFiles;
import io.oncefs.ops.config.Quorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Where the servers of one cluster live on this machine.
 *
 * <pre>
 * oncefs.conf            cluster id and masters, for every command and daemon
 * master-PORT/           a master's data
 * chunkserver-PORT/      a chunkserver's data
 * NAME.unfinished/       what an interruption left of a directory that was being made
 * run/NAME.pid           process and start time of a daemon
 * run/NAME.address       what a chunkserver or gateway was last started to be known by
 * log/NAME.log           what it logged; older parts are NAME.log.1 to NAME.log.3
 * log/NAME.out           what it printed: why it ended, if it did
 * </pre>
 */
public final class DeploymentHome {
  private static final String CONFIGURATION = "oncefs.conf";
  private static final String PID = ".pid";
  private static final String ADDRESS = ".address";

  /** Whatever else a name ends in was set aside. */
  private static final String PORT = "\\d{1,5}";

  private static final String SERVER = "(master|chunkserver|gateway)-" + PORT;

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  private final Path directory;

  /**
   * There.
   *
   * @throws IllegalArgumentException for the empty path, which would be wherever the caller stands
   */
  public DeploymentHome(Path directory) {
    if (directory.toString().isEmpty()) {
      throw new IllegalArgumentException("the directory name is empty");
    }
    this.directory = directory.toAbsolutePath().normalize();
  }

  /**
   * In the place where a user's data belongs; never a directory that the machine cleans.
   *
   * @throws IllegalArgumentException if the cluster's name would lead elsewhere
   */
  public static DeploymentHome usual(String cluster, Map<String, String> environment) {
    if (!NAME.matcher(cluster).matches()) {
      throw new IllegalArgumentException(
          "a cluster name may contain only letters, digits, '.', '_' and '-', not '"
              + cluster
              + "'");
    }
    String data = environment.get("XDG_DATA_HOME");
    Path base =
        data == null || data.isEmpty()
            ? UserHome.resolve(environment, ".local/share", "oncefs/" + cluster)
            : Path.of(data);
    return new DeploymentHome(base.resolve("oncefs").resolve(cluster));
  }

  public Path directory() {
    return directory;
  }

  public Path configuration() {
    return directory.resolve(CONFIGURATION);
  }

  public Path data(String name) {
    return directory.resolve(name);
  }

  /** Of the master whose gRPC service is there. */
  public Path master(String address) {
    return data("master-" + Quorum.port(address));
  }

  /** Of the chunkserver whose gRPC service is there. */
  public Path chunkserver(String address) {
    return data("chunkserver-" + Quorum.port(address));
  }

  /** Where the server listens whose directory has this name, in a cluster on loopback. */
  static String loopbackAddress(String name) {
    return "127.0.0.1:" + name.substring(name.lastIndexOf('-') + 1);
  }

  public Path log(String name) {
    return directory.resolve("log").resolve(name + ".log");
  }

  public Path output(String name) {
    return directory.resolve("log").resolve(name + ".out");
  }

  public PidFile pid(String name) {
    return new PidFile(run().resolve(name + PID), data(name));
  }

  /** Held by who starts or ends servers here. */
  public Path lock() {
    return run().resolve("lock");
  }

  /** host:port that the chunkserver is known by; empty if none was noted. */
  public Optional<String> address(String name) throws IOException {
    Path file = addressFile(name);
    return Files.exists(file)
        ? Optional.of(Files.readString(file).strip()).filter(each -> !each.isEmpty())
        : Optional.empty();
  }

  /**
   * Notes what a chunkserver is known by, for when it is started again. A full disk does not matter
   * if that has not changed.
   */
  public void noteAddress(String name, String address) throws IOException {
    if (!address(name).equals(Optional.of(address))) {
      DurableFiles.write(addressFile(name), (address + "\n").getBytes(UTF_8));
    }
  }

  public Path addressFile(String name) {
    return run().resolve(name + ADDRESS);
  }

  /** Makes the directories that hold no data. */
  public void prepare() throws IOException {
    Files.createDirectories(run());
    DataDirectory.create(directory.resolve("log"));
  }

  /** Whether servers live here, or did: {@code run} and {@code log} are anybody's names. */
  public boolean exists() throws IOException {
    return Files.exists(configuration())
        || !names(directory, SERVER).isEmpty()
        || !started().isEmpty();
  }

  /**
   * The daemons that were started here and not ended by {@code stop}; chunkservers first. A master
   * may have a directory of any name: then it is told from other programs only while it runs.
   */
  public List<String> started() throws IOException {
    List<String> started = new ArrayList<>();
    for (String each : noted(".*", PID)) {
      Path file = run().resolve(each + PID);
      if (each.matches(SERVER)
          || (Files.isRegularFile(file)
              && Files.isReadable(file)
              && pid(each).running().isPresent())) {
        started.add(each);
      }
    }
    return started;
  }

  /** Those that have a file of this kind in {@code run}. */
  private List<String> noted(String pattern, String suffix) throws IOException {
    return names(run(), pattern + Pattern.quote(suffix)).stream()
        .map(each -> each.substring(0, each.length() - suffix.length()))
        .toList();
  }

  /** The masters that have a directory here. */
  public List<String> masters() throws IOException {
    return names(directory, "master-" + PORT);
  }

  /** The chunkservers that have a directory here. */
  public List<String> chunkservers() throws IOException {
    return names(directory, "chunkserver-" + PORT);
  }

  /** The gateways that were started here. They have no directory. */
  public List<String> gateways() throws IOException {
    return noted("gateway-" + PORT, ADDRESS);
  }

  /** The chunkservers that were started here once, and have no directory now. */
  public List<String> missingChunkservers() throws IOException {
    List<String> there = chunkservers();
    return noted("chunkserver-" + PORT, ADDRESS).stream()
        .filter(each -> !there.contains(each))
        .toList();
  }

  private static List<String> names(Path parent, String pattern) throws IOException {
    if (!Files.isDirectory(parent)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(parent)) {
      return files
          .map(each -> String.valueOf(each.getFileName()))
          .filter(each -> each.matches(pattern))
          .sorted()
          .toList();
    }
  }

  private Path run() {
    return directory.resolve("run");
  }
}
