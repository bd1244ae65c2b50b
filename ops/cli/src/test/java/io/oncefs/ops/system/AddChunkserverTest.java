package io.oncefs.ops.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.ops.cli.Ran;
import io.oncefs.ops.cluster.Ports;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.config.Quorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Chunkservers that stopped, one of them damaged, are started as an operator does it. */
@Tag("long")
class AddChunkserverTest {
  private static final int PORTS = 3;

  /** Another address of this machine. */
  private static final String ELSEWHERE = "127.0.0.2";

  @TempDir private Path home;

  @AfterEach
  void stop() {
    run("stop");
  }

  private Ran run(String... line) {
    return Ran.command(
        Stream.concat(Stream.of(line), Stream.of("--dir", home.toString())).toArray(String[]::new));
  }

  private void ok(String... line) {
    Ran ran = run(line);
    assertEquals(0, ran.exit(), ran.toString());
  }

  private void setJavaOptions(String kind, String options) throws IOException {
    Files.writeString(
        home.resolve("oncefs.conf"),
        "oncefs." + kind + ".java-options = \"" + options + "\"\n",
        StandardOpenOption.APPEND);
  }

  /** The VM makes it when it starts. */
  private Path logOfVm(String kind) {
    return home.resolve("vm-" + kind + ".log");
  }

  private static int started(Ran ran) {
    return ran.out().split("  started", -1).length - 1;
  }

  @Test
  void aDamagedOneKeepsNoOtherFromStartingAndIsMadeAnewAsItSays() throws Exception {
    int master = new Ports().freeRange(PORTS);
    int first = new Ports().freeRange(2 * PORTS);
    ok("bootstrap-quorum", "--local", "1", "--port", String.valueOf(master));
    ok("add-chunkserver", "--count", "1", "--port", String.valueOf(first), "--host", ELSEWHERE);
    ok("add-chunkserver", "--count", "2", "--port", String.valueOf(first + PORTS));
    String damaged = "chunkserver-" + first;
    ok("stop", damaged, "chunkserver-" + (first + PORTS));
    Path data = home.resolve(damaged);
    Files.writeString(data.resolve("damaged"), "Corruption: block checksum mismatch");

    Ran told = run("add-chunkserver", "--count", "2");
    assertEquals(1, told.exit(), told.toString());
    assertEquals(1, started(told), told.toString());
    String advice = "mv " + data + " " + data + ".damaged && oncefs format chunkserver";
    assertTrue(told.err().contains(advice), told.toString());

    Ran incomplete = run("rolling-restart");
    assertEquals(10, incomplete.exit(), incomplete.toString());
    assertTrue(incomplete.err().contains(damaged + " is not running"), incomplete.toString());

    Files.move(data, home.resolve(damaged + ".damaged"));
    Ran lost = run("add-chunkserver", "--existing");
    assertEquals(3, lost.exit(), lost.toString());
    assertTrue(lost.err().contains(data + " is missing"), lost.toString());

    String cluster = ClusterFile.read(home.resolve("oncefs.conf")).cluster().toString();
    Ran formatted =
        Ran.command("format", "chunkserver", "--cluster", cluster, "--dir", data.toString());
    assertEquals(0, formatted.exit(), formatted.toString());
    Ran again = run("add-chunkserver", "--existing");
    assertEquals(0, again.exit(), again.toString());
    assertEquals(1, started(again), again.toString());

    for (String kind : List.of("master", "chunkserver")) {
      setJavaOptions(kind, "-Xlog:gc=error:file=" + logOfVm(kind));
    }
    Ran restarted = run("rolling-restart");
    assertEquals(0, restarted.exit(), restarted.toString());
    assertTrue(Files.exists(logOfVm("master")));
    assertTrue(Files.exists(logOfVm("chunkserver")));
    assertEquals(3, restarted.out().split("  restarted", -1).length - 1, restarted.toString());
    Ran listed = Ran.command("server", "ls", "--config", home.resolve("oncefs.conf").toString());
    assertTrue(listed.out().contains(ELSEWHERE + ":" + first), listed.toString());
    assertTrue(listed.out().contains("127.0.0.1:" + (first + PORTS)), listed.toString());
  }

  /** What stands in for it writes that down and ends. */
  @Test
  void theLauncherIsToldTheOptionsForTheVmOfAChunkserver() throws Exception {
    Path told = home.resolve("told");
    Path launcher = home.resolve("launcher");
    Files.writeString(
        launcher, "#!/usr/bin/env bash\necho \"$ONCEFS_JAVA_OPTS\" >'" + told + "'\n");
    assertTrue(launcher.toFile().setExecutable(true));
    ClusterId cluster = new ClusterId(new Id128(1, 2));
    ClusterFile.write(home.resolve("oncefs.conf"), new Quorum(cluster, List.of("127.0.0.1:9640")));
    setJavaOptions("chunkserver", "-Xmx1g");
    Map<String, String> more =
        Map.of("ONCEFS_LAUNCHER", launcher.toString(), "ONCEFS_JAVA_OPTS", "-Xms8m");
    Command ended = Command.run(home, "256m", more, "add-chunkserver", "--dir", home.toString());
    assertEquals(1, ended.exit(), ended.toString());
    assertEquals("-Xmx1g -Xms8m", Files.readString(told).strip());
  }
}
