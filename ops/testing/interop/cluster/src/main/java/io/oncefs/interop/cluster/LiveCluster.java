package io.oncefs.interop.cluster;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.stream.Collectors.joining;

import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsBuilder;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Masters and chunkservers on loopback, started with the scripts of the built distribution. The
 * cluster is stopped and deleted when it is closed or the JVM exits.
 *
 * <p>With {@code -Doncefs.test.cluster=DIR}, {@link #start} uses the cluster that runs in that
 * deployment directory instead, and leaves it running.
 */
public final class LiveCluster implements AutoCloseable {
  private static final Pattern MASTER = Pattern.compile("master-\\d+");
  private static final Pattern CHUNKSERVER = Pattern.compile("chunkserver-\\d+");
  private static final int PORTS = 50;
  private static final int GATEWAY_OFFSET = 40;
  private static final List<FileLock> RESERVATIONS = new ArrayList<>();

  private final Path directory;
  private final AtomicBoolean owned;
  private final Closeable reservation;
  private final Map<String, String> variables = new ConcurrentHashMap<>();

  private LiveCluster(Path directory, boolean owned) {
    this(directory, owned, () -> {});
  }

  private LiveCluster(Path directory, boolean owned, Closeable reservation) {
    this.reservation = reservation;
    this.directory = directory;
    this.owned = new AtomicBoolean(owned);
  }

  /** Starts a plaintext cluster with three masters. */
  public static LiveCluster start(int chunkservers) throws IOException, InterruptedException {
    return start(3, chunkservers, false);
  }

  /** Starts a cluster with three masters that requires TLS. */
  public static LiveCluster startSecure(int chunkservers) throws IOException, InterruptedException {
    return start(3, chunkservers, true);
  }

  /** Starts one master and two chunkservers, which is enough for a test that kills none. */
  public static LiveCluster startSmall(boolean secure) throws IOException, InterruptedException {
    return start(1, 2, secure);
  }

  /** Starts a cluster with this many masters and chunkservers. */
  public static LiveCluster start(int masters, int chunkservers, boolean secure)
      throws IOException, InterruptedException {
    String running =
        System.getProperty(secure ? "oncefs.test.secure.cluster" : "oncefs.test.cluster");
    if (running != null) {
      return new LiveCluster(Path.of(running), false);
    }
    LiveCluster cluster = new LiveCluster(Files.createTempDirectory("oncefs-cluster"), true);
    Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
    int port = reservePorts();
    List<String> bootstrap =
        new ArrayList<>(
            List.of("bootstrap-quorum", "--local=" + masters, "--port=" + port, cluster.dir()));
    if (secure) {
      bootstrap.add("--secure");
    }
    cluster.oncefs(bootstrap.toArray(String[]::new));
    cluster.oncefs(
        "add-chunkserver", "--count=" + chunkservers, "--port=" + (port + 10), cluster.dir());
    return cluster;
  }

  /** Starts the plaintext cluster of a release's fixture, as soon as its ports are free. */
  public static LiveCluster startStored(String release) throws IOException, InterruptedException {
    FileChannel ports =
        FileChannel.open(Checkout.root().resolve("ops/target/" + release + ".lock"), CREATE, WRITE);
    // The ports are part of the stored data, so the tests of other modules must wait.
    FileLock unused = ports.lock();
    LiveCluster cluster = new LiveCluster(Files.createTempDirectory("oncefs-cluster"), true, ports);
    Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
    Path fixture = Checkout.root().resolve("ops/testing/compat/fixtures/" + release + ".tar.gz");
    Processes.run(
        new ProcessBuilder(
                "tar", "-xzf", fixture.toString(), "--strip-components=2", "oncefs/local")
            .directory(cluster.directory.toFile()),
        Duration.ofMinutes(5));
    cluster.restartKilled();
    return cluster;
  }

  /**
   * Returns the first of some consecutive free ports below the ephemeral range. A file lock keeps
   * the build's other JVMs from choosing them until this one exits.
   */
  public static synchronized int reservePorts() throws IOException {
    Path file =
        Files.createDirectories(Checkout.root().resolve("ops/target")).resolve("ports.lock");
    FileChannel locks = FileChannel.open(file, CREATE, WRITE);
    int first =
        RESERVATIONS.isEmpty()
            ? 24_000
            : (int) RESERVATIONS.get(RESERVATIONS.size() - 1).position() + PORTS;
    for (; first < 32_000; first += PORTS) {
      FileLock lock = locks.tryLock(first, PORTS, false);
      if (lock != null) {
        RESERVATIONS.add(lock);
        if (IntStream.range(first, first + PORTS).allMatch(LiveCluster::isFree)) {
          return first;
        }
      }
    }
    throw new IOException("no free ports");
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException used) {
      return false;
    }
  }

  /** Returns the deployment directory. */
  public Path directory() {
    return directory;
  }

  /** Returns the masters' addresses, separated by commas. */
  public String masters() throws IOException {
    return servers(MASTER).stream().map(name -> "127.0.0.1:" + port(name)).collect(joining(","));
  }

  /** Returns the names of the chunkservers, for {@link #kill}. */
  public List<String> chunkservers() throws IOException {
    return servers(CHUNKSERVER);
  }

  /** Returns the name of the leading master, for {@link #kill}. */
  public String leader() throws IOException, InterruptedException {
    String status = oncefs("raft", "status", "--output=plain");
    for (String name : servers(MASTER)) {
      // Raft listens on the port after the master's own.
      if (status.contains(":" + (Integer.parseInt(port(name)) + 1) + "\tLEADER")) {
        return name;
      }
    }
    throw new IOException("no leader in " + status);
  }

  /** Returns the name of the primary of a file's open chunk, for {@link #kill}. */
  public String primaryOf(String path) throws IOException {
    try (OnceFs fs = client()) {
      String address = fs.locations(path, fs.length(path) - 1, 1).get(0).servers().get(0);
      return chunkservers().stream()
          .filter(name -> address.endsWith(":" + port(name)))
          .findAny()
          .orElseThrow(() -> new IOException("no chunkserver is at " + address));
    }
  }

  /** Returns the process id of each server, by its name. */
  public Map<String, Long> pids() throws IOException {
    Map<String, Long> pids = new TreeMap<>();
    try (Stream<Path> files = Files.list(directory.resolve("run"))) {
      for (Path each : files.toList()) {
        String name = String.valueOf(each.getFileName());
        if (name.endsWith(".pid")) {
          String noted = Files.readString(each);
          pids.put(
              name.substring(0, name.lastIndexOf('.')),
              Long.parseLong(noted.substring(0, noted.indexOf(' '))));
        }
      }
    }
    return pids;
  }

  /** Kills a server with SIGKILL, and waits until it is gone. */
  public void kill(String server) throws IOException {
    ProcessHandle process =
        ProcessHandle.of(Objects.requireNonNull(pids().get(server), server)).orElseThrow();
    process.destroyForcibly();
    // A process that nobody has reaped yet counts as alive, but has no command.
    while (process.isAlive() && process.info().command().isPresent()) {
      LockSupport.parkNanos(10_000_000);
    }
  }

  /** Kills every master, chunkserver and gateway. */
  public void killAll() throws IOException {
    for (String each : pids().keySet()) {
      kill(each);
    }
  }

  /** Sets an environment variable for later commands, and for the servers that they start. */
  public void setVariable(String name, String value) {
    variables.put(name, value);
  }

  /** Kills a chunkserver, deletes its directory, and starts an empty one at its address. */
  public void replaceDisk(String chunkserver) throws IOException, InterruptedException {
    int count = chunkservers().size();
    kill(chunkserver);
    deleteTree(directory.resolve(chunkserver));
    oncefs("add-chunkserver", "--count=" + count, "--port=" + port(chunkserver), dir());
  }

  /** Starts the servers that were killed, and waits until they are ready. */
  public void restartKilled() throws IOException, InterruptedException {
    oncefs("bootstrap-quorum", "--existing", dir());
    oncefs("add-chunkserver", "--existing", dir());
  }

  /**
   * Starts a gateway with 256 MiB of heap, and returns its S3 port.
   *
   * @param number from 0 to 2. A gateway that was killed starts again with the same number.
   */
  public int addGateway(int number, String... javaOptions)
      throws IOException, InterruptedException {
    int port = Integer.parseInt(port(servers(MASTER).get(0))) + GATEWAY_OFFSET + 3 * number;
    ProcessBuilder command = command("add-gateway", dir(), "--port=" + port);
    command.environment().put("ONCEFS_JAVA_OPTS", "-Xmx256m " + String.join(" ", javaOptions));
    Processes.run(command, Duration.ofMinutes(5));
    return port;
  }

  /** Returns a new client, which is an administrator in a secure cluster. */
  public OnceFs client() throws IOException {
    OnceFsBuilder builder = OnceFs.builder(masters());
    Path tls = directory.resolve("tls");
    return (Files.exists(tls) ? builder.tls(tls) : builder).connect();
  }

  /** Creates a user of a secure cluster who owns {@code /NAME}, and returns its TLS directory. */
  public Path addUser(String name) throws IOException, InterruptedException {
    Path pki = directory.resolve("pki");
    Path user = pki.resolve("users").resolve(name);
    if (!Files.exists(user)) {
      oncefs("pki", "issue", pki.toString(), "--name=" + name, "--group=users");
    }
    try (OnceFs admin = client()) {
      admin.mkdirs("/" + name);
      admin.chown("/" + name, name, "users");
    }
    return user;
  }

  /** Prepares an {@code oncefs} command that uses this cluster. */
  public ProcessBuilder command(String... arguments) {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.add(0, Checkout.distribution().resolve("bin/oncefs").toString());
    ProcessBuilder builder = new ProcessBuilder(command);
    Map<String, String> environment = builder.environment();
    // Only the build's long timeouts are passed on.
    environment.keySet().removeIf(name -> name.matches("ONCEFS_(?!.*(TIMEOUT|SILENCE)).*"));
    environment.put(
        "JAVA_HOME", System.getProperty("oncefs.test.java", System.getProperty("java.home")));
    environment.put("ONCEFS_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    // A chunkserver writes a quarter of its reserve as ballast when it starts.
    environment.put("ONCEFS_CHUNKSERVER_RESERVE", "4MiB");
    environment.put("XDG_DATA_HOME", directory.resolve("xdg").toString());
    environment.put("XDG_CONFIG_HOME", directory.resolve("xdg").toString());
    if (Files.exists(directory.resolve("oncefs.conf"))) {
      environment.put("ONCEFS_CONFIG", directory.resolve("oncefs.conf").toString());
    }
    environment.putAll(variables);
    return builder;
  }

  /** Runs an {@code oncefs} command that must succeed, and returns its standard output. */
  public String oncefs(String... arguments) throws IOException, InterruptedException {
    return Processes.run(command(arguments), Duration.ofMinutes(5));
  }

  @Override
  public void close() {
    if (!owned.getAndSet(false)) {
      return;
    }
    try (reservation) {
      oncefs("stop", dir());
      deleteTree(directory);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Deletes a directory with everything in it. */
  public static void deleteTree(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    }
  }

  private String dir() {
    return "--dir=" + directory;
  }

  private List<String> servers(Pattern names) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(each -> String.valueOf(each.getFileName()))
          .filter(names.asMatchPredicate())
          .sorted()
          .toList();
    }
  }

  private static String port(String server) {
    return server.substring(server.indexOf('-') + 1);
  }
}
