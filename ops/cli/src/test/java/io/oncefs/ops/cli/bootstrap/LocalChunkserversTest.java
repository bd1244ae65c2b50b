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

/** After a reboot three chunkservers are there, one of which was emptied to be switched off. */
class LocalChunkserversTest {
  private static final String EMPTIED = "chunkserver-9650";
  private static final String ENDED = "chunkserver-9653";
  private static final String NEEDED = "chunkserver-9656";

  @TempDir private Path directory;
  @RegisterExtension private final FakeAdminHttp master = new FakeAdminHttp();

  @BeforeEach
  void stopThem() throws IOException {
    DeploymentHome home = new DeploymentHome(directory);
    home.prepare();
    for (String each : List.of(EMPTIED, ENDED, NEEDED)) {
      Files.createDirectory(home.data(each));
      home.recordAddress(each, address(each));
    }
    // As the machine went down with it. The other two were stopped before.
    Files.writeString(directory.resolve("run").resolve(NEEDED + ".pid"), "1 1000\n");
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
  void whatRanBeforeARebootIsStartedFirst() throws Exception {
    assertEquals(List.of(NEEDED, EMPTIED, ENDED), stopped());
  }

  @Test
  void whatWasEmptiedIsStartedLast() throws Exception {
    assertStartedLast(
        """
        [{"address":"%s","duty":"LEFT"},{"address":"%s"},{"address":"%s"}]\
        """
            .formatted(address(EMPTIED), address(ENDED), address(NEEDED)));
  }

  @Test
  void soIsWhatWasForgottenThen() throws Exception {
    assertStartedLast(
        """
        [{"address":"%s"},{"address":"%s"}]\
        """
            .formatted(address(ENDED), address(NEEDED)));
  }

  @Test
  void aDirectoryThatIsGoneIsLostUnlessItsServerWasEmptiedOrForgotten() throws Exception {
    for (String each : List.of(EMPTIED, ENDED, NEEDED)) {
      Files.delete(directory.resolve(each));
    }
    assertEquals(List.of(EMPTIED, ENDED, NEEDED), servers().lost(), "no master answers");
    master.serve(
        "/v1/servers",
        """
        [{"address":"%s","duty":"LEFT"},{"address":"%s"}]\
        """
            .formatted(address(EMPTIED), address(NEEDED)));
    assertEquals(List.of(NEEDED), servers().lost());
  }

  private void assertStartedLast(String servers) throws Exception {
    master.serve("/v1/servers", servers);
    assertEquals(List.of(NEEDED, ENDED, EMPTIED), stopped());
  }
}
