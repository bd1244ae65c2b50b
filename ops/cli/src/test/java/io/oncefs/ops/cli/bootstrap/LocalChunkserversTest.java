package io.oncefs.ops.cli.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.ops.cli.FakeAdminHttp;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.config.Quorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the start order of three chunkservers after a reboot. One of them is decommissioned. */
class LocalChunkserversTest {
  private static final String DECOMMISSIONED = "chunkserver-9650";
  private static final String STOPPED = "chunkserver-9653";
  private static final String INTERRUPTED = "chunkserver-9656";

  @TempDir private Path directory;
  @RegisterExtension private final FakeAdminHttp master = new FakeAdminHttp();

  @BeforeEach
  void createStoppedServers() throws IOException {
    DeploymentHome home = new DeploymentHome(directory);
    home.prepare();
    for (String each : List.of(DECOMMISSIONED, STOPPED, INTERRUPTED)) {
      Files.createDirectory(home.data(each));
      home.recordAddress(each, address(each));
    }
    // This one was running when the machine went down. The other two had been stopped.
    Files.writeString(directory.resolve("run").resolve(INTERRUPTED + ".pid"), "1 1000\n");
  }

  private static String address(String name) {
    return "127.0.0.1:" + name.substring("chunkserver-".length());
  }

  private List<String> stopped() throws Exception {
    return servers().stopped();
  }

  private LocalChunkservers servers() {
    Quorum quorum = new Quorum(new ClusterId(new Id128(1, 2)), List.of(master.address()));
    return new LocalChunkservers(new DeploymentHome(directory), quorum, null, new OutputOptions());
  }

  @Test
  void startsAServerThatRanBeforeTheRebootFirst() throws Exception {
    assertEquals(List.of(INTERRUPTED, DECOMMISSIONED, STOPPED), stopped());
  }

  @Test
  void startsADecommissionedServerLast() throws Exception {
    assertStartedLast(
        """
        [{"address":"%s","duty":"LEFT"},{"address":"%s"},{"address":"%s"}]\
        """
            .formatted(address(DECOMMISSIONED), address(STOPPED), address(INTERRUPTED)));
  }

  @Test
  void startsAForgottenServerLast() throws Exception {
    assertStartedLast(
        """
        [{"address":"%s"},{"address":"%s"}]\
        """
            .formatted(address(STOPPED), address(INTERRUPTED)));
  }

  @Test
  void aMissingDirectoryIsLostUnlessDecommissionedOrForgotten() throws Exception {
    for (String each : List.of(DECOMMISSIONED, STOPPED, INTERRUPTED)) {
      Files.delete(directory.resolve(each));
    }
    assertEquals(
        List.of(DECOMMISSIONED, STOPPED, INTERRUPTED), servers().lost(), "no master answers");
    master.serve(
        "/v1/servers",
        """
        [{"address":"%s","duty":"LEFT"},{"address":"%s"}]\
        """
            .formatted(address(DECOMMISSIONED), address(INTERRUPTED)));
    assertEquals(List.of(INTERRUPTED), servers().lost());
  }

  private void assertStartedLast(String servers) throws Exception {
    master.serve("/v1/servers", servers);
    assertEquals(List.of(INTERRUPTED, STOPPED, DECOMMISSIONED), stopped());
  }
}
