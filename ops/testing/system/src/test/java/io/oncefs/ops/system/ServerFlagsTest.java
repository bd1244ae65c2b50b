package io.oncefs.ops.system;

import static io.oncefs.ops.system.CommandLines.exits;
import static io.oncefs.ops.system.CommandLines.ok;
import static io.oncefs.ops.system.CommandLines.words;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.client.FileSettings;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cluster.JavaCommand;
import io.oncefs.ops.cluster.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the flags and keys that decide how the processes of servers are started and restored. */
@Tag("long")
class ServerFlagsTest {
  @TempDir private Path directory;
  private Path home;
  private Path config;
  private int port;
  private String master;

  @BeforeEach
  void choosePorts() throws IOException {
    home = directory.resolve("home");
    config = home.resolve("oncefs.conf");
    port = new Ports().freeRange(9);
    master = "127.0.0.1:" + port;
  }

  @AfterEach
  void stop() {
    CommandResult.run("stop", "--dir", home.toString());
  }

  private void configure(String key, String value) throws IOException {
    Files.writeString(config, key + " = \"" + value + "\"\n", StandardOpenOption.APPEND);
  }

  private void startMaster() throws IOException {
    ok("bootstrap-quorum --cluster test --dir ? ?", home, master);
    configure("oncefs.chunkserver.reserve", "4MiB");
  }

  @Test
  void eachKindOfServerGetsItsJavaOptionsAndAGatewayItsHost() throws Exception {
    startMaster();
    // A JVM creates its GC log when it starts.
    Map<String, Path> logs =
        Map.of(
            "oncefs.master.java-options", directory.resolve("master.gc"),
            "oncefs.chunkserver.java-options", directory.resolve("chunkserver.gc"),
            "oncefs.gateway.java-options", directory.resolve("gateway.gc"));
    for (Map.Entry<String, Path> each : logs.entrySet()) {
      configure(each.getKey(), "-Xlog:gc=error:file=" + each.getValue());
    }
    ok("stop --dir ?", home);
    ok("bootstrap-quorum --existing --dir ?", home);
    assertEquals(List.of("master.gc"), gcLogs());
    ok("add-chunkserver --dir ? --port ?", home, port + 3);
    assertEquals(List.of("chunkserver.gc", "master.gc"), gcLogs());
    String[] add = words("add-gateway --dir ? --host 127.0.0.2 --port ?", home, port + 6);
    Path output = directory.resolve("add-gateway.log");
    int exit =
        CommandLines.withGateway(List.of(add)).redirectOutput(output.toFile()).start().waitFor();
    String added = Files.readString(output);
    assertEquals(0, exit, added);
    assertEquals(List.of("chunkserver.gc", "gateway.gc", "master.gc"), gcLogs());
    assertTrue(added.contains("http://127.0.0.2:" + (port + 6)), added);
  }

  private List<String> gcLogs() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(each -> each.getFileName().toString())
          .filter(each -> each.endsWith(".gc"))
          .sorted()
          .toList();
    }
  }

  @Test
  void aQuorumUsesTheGivenCertificates() {
    Path pki = directory.resolve("pki");
    ok("pki init ? --cluster test 127.0.0.1", pki);
    ok(
        "bootstrap-quorum --cluster test --dir ? --tls-dir ? ?",
        home,
        pki.resolve("hosts/127.0.0.1"),
        master);
    ok("mkdir /secure --masters ? ?", master, "-Doncefs.tls.dir=" + pki.resolve("admin"));
    CommandResult plaintext =
        CommandResult.run(words("ls / -Doncefs.client.request-timeout=2s --masters ?", master));
    assertNotEquals(0, plaintext.exit(), plaintext.toString());
  }

  @Test
  void aChunkserverFormatsAnEmptyDirectoryOnlyIfItIsAskedTo() throws Exception {
    startMaster();
    Path disk = Files.createDirectory(directory.resolve("disk"));
    String address = "127.0.0.1:" + (port + 3);
    configure("oncefs.chunkserver.address", address);
    configure("oncefs.chunkserver.dir", disk.toString());
    ProcessResult refused =
        ProcessResult.run(directory, "256m", words("chunkserver --config ?", config));
    assertTrue(refused.exit() != 0 && refused.err().contains("format"), refused.toString());

    List<String> line = List.of(words("chunkserver --format-empty --config ?", config));
    Process server =
        new ProcessBuilder(JavaCommand.sameClassPath("256m", line))
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("server.log").toFile())
            .start();
    try {
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> ok("server ls --config ?", config).out().contains(address));
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  @Test
  void aRestoreReplacesTheOriginalAndStopsWaitingForAChunkserver() throws IOException {
    startMaster();
    ok("add-chunkserver --dir ? --port ?", home, port + 3);
    try (OnceFs fs = OnceFs.connect(master)) {
      fs.create("/log", new FileSettings(1, 1, 0));
      fs.append("/log", new byte[1]);
    }
    ok("retention set /log --max-age 1d --config ?", config);
    ok("raft snapshot --config ?", config);
    ok("stop --dir ?", home);
    Path data = home.resolve("master-" + port);
    Path moved = Files.move(data, home.resolve("moved"));
    String stranger = "127.0.0.1:" + (port + 6);
    Path backups = directory.resolve("backups");
    exits(2, "metadata backup --dir ? --to ? --self ?", moved, backups, stranger);
    CommandResult unknown = exits(2, "replace-master --dir ? --self ?", moved, stranger);
    assertTrue(unknown.err().contains(stranger + " is not among"), unknown.err());
    String backup =
        ok("metadata backup --dir ? --to ? --self ? -o json", moved, backups, master)
            .json()
            .get("backup")
            .asText();

    String restore = "metadata restore --yes --dir ? --from ? --self ?";
    exits(2, restore, data, backup, stranger);
    ok(restore, data, backup, master);
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertTrue(health().contains("RETENTION_PAUSED"), health()));
    ok("stop --dir ?", home);
    ok(restore + " --replaces-original", data, backup, master);
    // Only a master that leads reports the salvage, or a paused retention.
    String health =
        await().atMost(Duration.ofMinutes(2)).until(this::health, all -> all.contains("SALVAGE"));
    assertFalse(health.contains("RETENTION_PAUSED"), health);

    String held = "cannot be appended to";
    assertTrue(exits(10, "metadata report --config ?", config).err().contains(held));
    exits(2, "metadata report --stop-waiting --config ?", config);
    CommandResult ended =
        CommandResult.run(words("metadata report --stop-waiting --yes --config ?", config));
    assertFalse(ended.err().contains(held), ended.toString());
    assertTrue(ended.err().contains("the salvage"), ended.toString());
  }

  private String health() {
    return CommandResult.run(words("cluster health --config ?", config)).out();
  }

  @Test
  void aRollingRestartAsksForTheChoiceOfPlaintextBeforeItStopsAnything() throws Exception {
    startMaster();
    ok("add-chunkserver --dir ? --port ?", home, port + 3);
    Path pid = home.resolve("run/master-" + port + ".pid");
    String before = Files.readString(pid);
    configure("oncefs.chunkserver.bind", "0.0.0.0");

    CommandResult refused = CommandResult.run("rolling-restart", "--dir", home.toString());

    assertEquals(2, refused.exit(), refused.toString());
    assertTrue(refused.err().contains("oncefs.plaintext = true"), refused.toString());
    assertEquals(before, Files.readString(pid));
  }
}
