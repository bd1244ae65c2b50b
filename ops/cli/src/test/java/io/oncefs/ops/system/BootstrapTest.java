package io.oncefs.ops.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.ops.cli.Ran;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.config.ClusterFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A quorum as an operator makes it. What ends by itself runs in this process, but for one of each
 * command that is a process of its own.
 */
@Tag("long")
class BootstrapTest {
  private static final String OTHER_CLUSTER = "11111111-2222-3333-4444-555555555555";

  @TempDir private Path directory;
  private final List<String> masters = new ArrayList<>();

  @BeforeEach
  void choosePorts() throws IOException {
    Ports ports = new Ports();
    for (int i = 0; i < 3; i++) {
      masters.add("127.0.0.1:" + ports.freeRange(3));
    }
  }

  @AfterEach
  void stop() {
    Ran.command("stop", "--dir", home().toString());
  }

  private Path home() {
    return directory.resolve("home");
  }

  private Command run(String... arguments) throws Exception {
    return Command.run(directory, "256m", arguments);
  }

  private String[] line() {
    List<String> line =
        new ArrayList<>(
            Arrays.asList("bootstrap-quorum", "--cluster", "t", "--dir", home().toString()));
    line.addAll(masters);
    return line.toArray(String[]::new);
  }

  private Ran bootstrap() {
    return Ran.command(line());
  }

  private String master(int index) {
    return "master-" + port(index);
  }

  private int port(int index) {
    return Integer.parseInt(masters.get(index).substring("127.0.0.1:".length()));
  }

  @Test
  void secondRunChangesNothingAndALostDirectoryIsNotMadeAgain() throws Exception {
    // What its clients may have set is no matter of the servers.
    Map<String, String> client =
        Map.of("ONCEFS_MASTERS", masters.get(0), "ONCEFS_CLUSTER", OTHER_CLUSTER);
    Command first = Command.run(directory, "256m", client, line());
    assertEquals(0, first.exit(), first.toString());
    assertEquals(3, first.out().split("formatted and started", -1).length - 1, first.toString());

    Path configuration = home().resolve("oncefs.conf");
    String set = Files.readString(configuration) + "oncefs.admin-token = \"mine\"\n";
    Files.writeString(configuration, set);
    Ran second = bootstrap();
    assertEquals(0, second.exit(), second.toString());
    assertTrue(second.err().contains("nothing was changed"), second.toString());
    assertEquals(set, Files.readString(configuration));

    Ran foreign = Ran.command("format", "chunkserver", "--cluster", OTHER_CLUSTER, "--dir", data());
    assertEquals(0, foreign.exit(), foreign.toString());
    Command denied =
        run(
            "chunkserver",
            "-Doncefs.masters=" + String.join(",", masters),
            "-Doncefs.chunkserver.address=127.0.0.1:" + new Ports().freeRange(3),
            "-Doncefs.chunkserver.dir=" + data());
    assertEquals(4, denied.exit(), denied.toString());
    assertTrue(denied.err().contains(OTHER_CLUSTER), denied.toString());

    assertEquals(0, Ran.command("stop", "--dir", home().toString(), master(2)).exit());
    Files.move(home().resolve(master(2)), home().resolve("lost"));
    Ran wiped = bootstrap();
    assertEquals(5, wiped.exit(), wiped.toString());
    assertTrue(wiped.err().contains("replace-master"), wiped.toString());

    Files.move(home().resolve("lost"), home().resolve(master(2)));
    ClusterId cluster = ClusterFile.read(configuration).cluster();
    // As a power cut may leave it.
    Files.writeString(configuration, "");
    Ran back = bootstrap();
    assertEquals(0, back.exit(), back.toString());
    assertEquals(cluster, ClusterFile.read(configuration).cluster());
    assertEquals(1, back.out().split("  started", -1).length - 1, back.toString());
  }

  @Test
  void aMasterThatCannotBeStartedKeepsNoOtherFromIt() throws Exception {
    assertEquals(0, bootstrap().exit());
    assertEquals(0, Ran.command("stop", "--dir", home().toString()).exit());
    Path identity = home().resolve(master(0)).resolve("meta.properties");
    Files.writeString(identity, "damaged");
    Ran damaged = bootstrap();
    assertEquals(1, damaged.exit(), damaged.toString());
    assertComesBackByReplaceMaster(0, damaged);

    assertEquals(0, Ran.command("stop", "--dir", home().toString()).exit());
    Files.move(home().resolve(master(1)), home().resolve("lost"));
    Ran lost = Ran.command("bootstrap-quorum", "--existing", "--dir", home().toString());
    assertEquals(5, lost.exit(), lost.toString());
    assertComesBackByReplaceMaster(1, lost);
  }

  private void assertComesBackByReplaceMaster(int index, Ran told) {
    assertEquals(2, told.out().split("  started", -1).length - 1, told.toString());
    String data = home().resolve(master(index)).toString();
    assertTrue(told.err().contains("replace-master --dir " + data), told.toString());
    Ran replaced = Ran.command("replace-master", "--dir", data);
    assertEquals(0, replaced.exit(), replaced.toString());
  }

  @Test
  void everyMasterThatAMajorityLacksIsNamedAndAQuorumMadeAgainIsAnotherCluster() throws Exception {
    assertEquals(0, bootstrap().exit());
    ClusterId before = ClusterFile.read(home().resolve("oncefs.conf")).cluster();
    String stored = "--cluster=" + before;
    assertEquals(0, Ran.command("format", "chunkserver", stored, "--dir", data()).exit());
    assertEquals(0, Ran.command("stop", "--dir", home().toString()).exit());
    for (int i = 0; i < 2; i++) {
      Files.move(home().resolve(master(i)), directory.resolve("old-" + i));
    }
    Ran refused = bootstrap();
    assertEquals(5, refused.exit(), refused.toString());
    assertTrue(refused.err().contains(master(0) + " is empty"), refused.toString());
    assertTrue(refused.err().contains(master(1) + " is empty"), refused.toString());
    assertTrue(refused.err().contains("2 of 3 masters are missing"), refused.toString());

    assertEquals(0, Ran.command("stop", "--dir", home().toString()).exit());
    Files.move(home().resolve(master(2)), directory.resolve("old-2"));
    Files.delete(home().resolve("oncefs.conf"));
    assertEquals(0, bootstrap().exit());
    assertNotEquals(before, ClusterFile.read(home().resolve("oncefs.conf")).cluster());
    Command denied =
        run(
            "chunkserver",
            "-Doncefs.masters=" + String.join(",", masters),
            "-Doncefs.chunkserver.address=127.0.0.1:" + new Ports().freeRange(3),
            "-Doncefs.chunkserver.dir=" + data());
    assertEquals(4, denied.exit(), denied.toString());
    assertTrue(denied.err().contains(before.toString()), denied.toString());
  }

  private String data() {
    return directory.resolve("foreign").toString();
  }

  @Test
  void portInUseIsNamedBeforeAnythingIsMade() throws Exception {
    try (ServerSocket taken = new ServerSocket(port(1) + 1, 1, InetAddress.getLoopbackAddress())) {
      Ran refused = bootstrap();
      assertEquals(5, refused.exit(), refused.toString());
      assertTrue(refused.err().contains("port " + taken.getLocalPort()), refused.toString());
      assertTrue(
          refused.err().contains("process " + ProcessHandle.current().pid()), refused.toString());
      assertTrue(Files.notExists(home().resolve(master(0))), "a directory was made");
    }
  }

  @Test
  void aMasterThatNoOtherHostCanReachIsNamedBeforeAnythingIsMade() {
    String here = "localhost:" + port(0);
    Ran refused =
        Ran.command(
            "bootstrap-quorum",
            "--cluster=t",
            "--timeout=0",
            "--dir=" + home(),
            here,
            "10.9.9.1:9640");
    assertEquals(2, refused.exit(), refused.toString());
    assertTrue(
        refused.err().contains("localhost resolves to 127.0.0.1 on this machine"), refused.err());
    assertTrue(Files.notExists(home().resolve(master(0))), "a directory was made");
  }
}
