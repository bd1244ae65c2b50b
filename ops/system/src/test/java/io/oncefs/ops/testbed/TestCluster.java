package io.oncefs.ops.testbed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.client.OnceFs;
import io.oncefs.common.ClusterId;
import io.oncefs.master.tables.DurableFiles;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.cluster.LocalCluster;
import io.oncefs.ops.config.ClusterFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A cluster in this process, with one master, that the tests of a class share. */
public final class TestCluster implements BeforeAllCallback, AfterAllCallback {
  private final int chunkservers;
  private Path directory;
  private LocalCluster servers;
  private OnceFs fs;

  /**
   * Describes a cluster that starts before the first test.
   *
   * @param chunkservers how many to start; two are enough to append
   */
  public TestCluster(int chunkservers) {
    this.chunkservers = chunkservers;
  }

  @Override
  public void beforeAll(ExtensionContext tests) throws Exception {
    directory = Files.createTempDirectory("cluster");
    servers = LocalCluster.start(new DeploymentHome(directory), 1, chunkservers);
    fs = OnceFs.connect(masters());
  }

  @Override
  public void afterAll(ExtensionContext tests) throws Exception {
    fs.close();
    servers.close();
    DurableFiles.deleteTree(directory);
  }

  /** Returns a client of the cluster. */
  public OnceFs fs() {
    return fs;
  }

  /** Returns the value for {@code --masters}. */
  public String masters() {
    return servers.masters();
  }

  public ClusterId id() throws IOException {
    return ClusterFile.read(new DeploymentHome(directory).configuration()).cluster();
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
    fs.append(path, text.getBytes(UTF_8));
  }

  /** Returns the content of a file as text. */
  public String read(String path) throws IOException {
    try (InputStream in = fs.open(path)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  /** Runs a command on the cluster. */
  public CommandResult run(String... arguments) {
    return CommandResult.run(
        Stream.concat(Stream.of(arguments), Stream.of("--masters", masters()))
            .toArray(String[]::new));
  }
}
