package io.oncefs.ops.testbed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.typesafe.config.ConfigFactory;
import io.oncefs.client.OnceFs;
import io.oncefs.common.ClusterId;
import io.oncefs.master.tables.DurableFiles;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cluster.Await.TimedOut;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.LocalCluster;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.http.view.ChunkserverView;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Starts the clusters that run in a test's own process. As a static extension, it is one cluster
 * that the tests of a class share. A test that stops or restarts servers calls {@link #start}.
 *
 * <p>Classes do not share a cluster. Starting one takes about half a second of CPU time, and many
 * tests look at the whole cluster: its trash, its health or its metrics.
 *
 * <p>The module's POM gives every server and client long timeouts, so that a busy machine causes
 * neither a seal nor an election.
 */
public class TestCluster implements BeforeAllCallback, AfterAllCallback {
  /** A chunkserver writes a quarter of its reserve as ballast when it starts. */
  private static final Map<String, String> SMALL = Map.of("oncefs.chunkserver.reserve", "4MiB");

  /** The same for a {@code ProcessCluster}. */
  public static final List<String> SMALL_ARGUMENTS =
      SMALL.entrySet().stream().map(each -> "-D" + each.getKey() + "=" + each.getValue()).toList();

  /** The same with the timeouts of production, for a test of failover. */
  public static final List<String> PRODUCTION_ARGUMENTS =
      Stream.concat(
              SMALL_ARGUMENTS.stream(),
              Stream.of(
                      "oncefs.vote-timeout",
                      "oncefs.master.election-timeout-min",
                      "oncefs.master.election-timeout-max")
                  .map(key ->
                      "-D"
                          + key
                          + "="
                          + ConfigFactory.parseResources("reference.conf").getString(key)))
          .toList();

  private final int masters;
  private final int chunkservers;
  private final Map<String, String> settings;
  public DeploymentHome home;
  public LocalCluster servers;

  /** A client with the administrator's credentials, if the cluster has any. */
  public OnceFs admin;

  /**
   * Describes a cluster with one master, which starts before the first test.
   *
   * @param chunkservers how many to start; two are enough to append
   */
  public TestCluster(int chunkservers) {
    this(1, chunkservers, Map.of());
  }

  /** Describes a cluster with settings that override the defaults. */
  public TestCluster(int masters, int chunkservers, Map<String, String> settings) {
    this.masters = masters;
    this.chunkservers = chunkservers;
    this.settings = settings;
  }

  /** Starts a cluster that the caller closes, or restarts the one in this directory. */
  public static LocalCluster start(DeploymentHome home, int masters, int chunkservers)
      throws IOException, InterruptedException, TimedOut {
    return start(home, masters, chunkservers, Map.of());
  }

  /** Like the other method, with settings that override the defaults. */
  public static LocalCluster start(
      DeploymentHome home, int masters, int chunkservers, Map<String, String> settings)
      throws IOException, InterruptedException, TimedOut {
    Map<String, String> all = new HashMap<>(SMALL);
    all.putAll(settings);
    return LocalCluster.start(home, masters, chunkservers, all);
  }

  /** Prepares the empty directory, before the servers start. */
  protected void prepare() throws IOException {}

  @Override
  public void beforeAll(ExtensionContext tests) throws Exception {
    home = new DeploymentHome(Files.createTempDirectory("cluster"));
    prepare();
    servers = start(home, masters, chunkservers, settings);
    admin = servers.connect();
  }

  @Override
  public void afterAll(ExtensionContext tests) throws Exception {
    admin.close();
    servers.close();
    DurableFiles.deleteTree(home.directory());
  }

  /** Returns a client of the cluster. */
  public OnceFs fs() {
    return admin;
  }

  /** Returns the value for {@code --masters}. */
  public String masters() {
    return servers.masters();
  }

  public ClusterId id() throws IOException {
    return ClusterFile.read(home.configuration()).cluster();
  }

  /** Returns the servers, the master first. */
  public List<LocalCluster.Endpoint> endpoints() {
    return servers.endpoints();
  }

  /** Runs a command on the cluster, and asserts its exit code. */
  public CommandResult exits(int exit, String... arguments) {
    CommandResult result = run(arguments);
    assertEquals(exit, result.exit(), List.of(arguments) + ": " + result);
    return result;
  }

  /** Appends text to a file. */
  public void write(String path, String text) throws IOException {
    admin.append(path, text.getBytes(UTF_8));
  }

  /** Returns the content of a file as text. */
  public String read(String path) throws IOException {
    return Contents.text(admin, path);
  }

  /** Runs a command on the cluster. */
  public CommandResult run(String... arguments) {
    return CommandResult.runWith(arguments, "--masters", masters());
  }

  /** Returns the sum of the counts and gauges whose names match, over all servers and disks. */
  public long sum(String pattern) {
    return servers.servers().stream()
        .flatMap(each ->
            each instanceof ChunkserverView server
                ? server.metricsByDisk().values().stream()
                : Stream.of(List.of(each.metrics())))
        .flatMap(List::stream)
        .flatMap(each -> each.getMetrics().entrySet().stream())
        .filter(each -> each.getKey().matches(pattern))
        .mapToLong(each ->
            each.getValue() instanceof Gauge<?> gauge
                ? (Long) gauge.getValue()
                : ((Counting) each.getValue()).getCount())
        .sum();
  }
}
