package io.oncefs.ops.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.ops.cluster.DeploymentHome;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.config.Quorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lines that no cluster has to be asked about: each is refused at once, and says what is wrong. */
class RefusedLinesTest {
  @TempDir private Path directory;

  private void assertUsage(String says, String... line) {
    for (int i = 0; i < line.length; i++) {
      line[i] = line[i].replace("HOME", directory.toString());
    }
    Ran ran = Ran.command(line);
    assertEquals(2, ran.exit(), ran.toString());
    assertTrue(ran.err().contains(says), ran.err());
  }

  @ParameterizedTest
  @CsvSource({"garbage", "host", "host:abc", ":1", "host:", "host:99999", "host:0"})
  void mastersAreHostAndPort(String master) {
    assertUsage(
        master, "bootstrap-quorum", "--cluster", "two", "--dir", "HOME", "127.0.0.1:9640", master);
  }

  @Test
  void aMasterThatIsNoAddressIsCalledThat() {
    assertUsage(
        "master 'garbage' is not HOST:PORT", "bootstrap-quorum", "--cluster", "two", "garbage");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--port|bootstrap-quorum --local 3 --dir HOME --port 0",
        "--port|bootstrap-quorum --local 3 --dir HOME --port -1",
        "--port|bootstrap-quorum --local 3 --dir HOME --port 99999",
        "--timeout|bootstrap-quorum --local 3 --dir HOME --timeout -1",
        "'../esc'|bootstrap-quorum --local 3 --cluster ../esc",
        "'../esc'|add-chunkserver --cluster ../esc",
        "'../esc'|stop --cluster ../esc",
        "--count|add-chunkserver --dir HOME --count 0",
        "--count|add-chunkserver --dir HOME --count -1",
        "--port|add-chunkserver --dir HOME --port 99999",
        "--existing|bootstrap-quorum --existing --dir HOME --local 3",
        "--existing|bootstrap-quorum --existing --dir HOME --cluster two 127.0.0.1:9640",
        "--timeout|fsck / --timeout -1",
        "--timeout|cluster health --timeout -1",
        "'zzz' is not a cluster id|format chunkserver --cluster zzz --dir HOME/c",
        "'zzz' is not a cluster id|format master --cluster zzz --masters a:1 --self a:1 --dir"
            + " HOME/m",
        "--minutes|server maintenance --minutes -1 00000000-0000-0000-0000-000000000001",
      })
  void numbersAndNamesHaveBounds(String says, String line) {
    assertUsage(says, line.split(" ", -1));
  }

  @Test
  void anEmptyNameIsNoDirectory() {
    assertUsage("empty", "bootstrap-quorum", "--local", "3", "--dir", "");
    assertUsage("empty", "stop", "--dir", "");
  }

  private void belongTo(String master) throws IOException {
    ClusterId cluster = ClusterId.parse("11111111-2222-3333-4444-555555555555");
    ClusterFile.write(directory.resolve("oncefs.conf"), new Quorum(cluster, List.of(master)));
  }

  private Path othersPidFile() throws IOException {
    Path run = Files.createDirectory(directory.resolve("run"));
    return Files.writeString(run.resolve("nginx.pid"), "1\n");
  }

  @Test
  void stopLeavesADirectoryWithoutServersAsItIs() throws Exception {
    Path others = othersPidFile();
    Ran ran = Ran.command("stop", "--dir", directory.toString());
    assertEquals(3, ran.exit(), ran.toString());
    try (Stream<Path> all = Files.walk(directory)) {
      assertEquals(List.of(directory, others.getParent(), others), all.toList());
    }
  }

  @Test
  void stopForgetsOnlyItsOwnServers() throws Exception {
    belongTo("127.0.0.1:9640");
    Path others = othersPidFile();
    Path own = Files.writeString(others.resolveSibling("master-9640.pid"), "1 1000\n");
    Ran ran = Ran.command("stop", "--dir", directory.toString());
    assertEquals(0, ran.exit(), ran.toString());
    assertTrue(Files.exists(others));
    assertFalse(Files.exists(own));
  }

  /** As {@code cron} runs it before the disk with the servers is mounted. */
  @ParameterizedTest
  @CsvSource({"bootstrap-quorum", "add-chunkserver"})
  void whatOnlyStartsWhatIsThereMakesNothing(String command) {
    Ran ran = Ran.command(command, "--existing", "--dir", directory.toString());
    assertEquals(3, ran.exit(), ran.toString());
    assertTrue(ran.err().contains("not mounted"), ran.err());
    assertArrayEquals(new String[0], directory.toFile().list());
  }

  @Test
  void aChunkserverThatIsMissingIsNotMadeWhereOnlyExistingOnesAreStarted() throws Exception {
    belongTo("127.0.0.1:9640");
    Ran ran = Ran.command("add-chunkserver", "--existing", "--dir", directory.toString());
    assertEquals(3, ran.exit(), ran.toString());
    assertTrue(ran.err().contains("1 chunkserver is missing"), ran.err());
    assertEquals(List.of(), new DeploymentHome(directory).chunkservers());
  }

  /** Debian's {@code /etc/hosts} has the name of the machine for 127.0.1.1. */
  @ParameterizedTest
  @CsvSource({"10.255.255.1,127.0.1.1", "127.0.0.1,0.0.0.0", "127.0.0.1,::"})
  void noChunkserverIsMadeWhereOthersDoNotReachIt(String master, String host) throws Exception {
    belongTo(master + ":9640");
    assertUsage("reach", "add-chunkserver", "--dir", "HOME", "--host", host);
    assertEquals(List.of(), new DeploymentHome(directory).chunkservers());
  }

  @Test
  void hostsOfOthersAreCalledThat() throws Exception {
    belongTo("127.0.0.1:9640");
    assertUsage(
        "10.255.255.1 is not an address of this machine",
        "add-chunkserver",
        "--dir",
        "HOME",
        "--host",
        "10.255.255.1");
  }

  @Test
  void aFileCannotBecomeAServersDirectory() throws Exception {
    Path file = Files.writeString(directory.resolve("file"), "mine");
    String cluster = "11111111-2222-3333-4444-555555555555";
    Ran ran = Ran.command("format", "chunkserver", "--cluster", cluster, "--dir", file.toString());
    assertEquals(5, ran.exit(), ran.toString());
    assertTrue(ran.err().contains(file + " cannot be formatted: it is a file"), ran.err());
  }
}
