package io.oncefs.ops.cli.config;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.common.config.Validated;
import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.config.Quorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The configuration file as people write it, mistakes included. */
class ConfigFileTest {
  private static final Quorum QUORUM =
      new Quorum(new ClusterId(new Id128(1, 2)), List.of("a:1", "b:4"));
  private static final String CLUSTER = "oncefs.cluster = \"" + QUORUM.cluster() + "\"\n";
  private static final String CLEAN = CLUSTER + "oncefs.masters = \"a:1,b:4\"\n";
  private static final Map<String, String> SERVERS =
      Map.of(
          "oncefs.master.address", "a:1",
          "oncefs.master.dir", "m",
          "oncefs.chunkserver.address", "c:7",
          "oncefs.chunkserver.dir", "c");

  @TempDir private Path directory;

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("oncefs.conf"), text);
  }

  private CommandResult print(String text) throws IOException {
    return CommandResult.run("config", "print", "--config", file(text).toString());
  }

  @Test
  void scriptsAndServersReadEveryFormAlike() throws Exception {
    Files.writeString(directory.resolve("masters.conf"), "oncefs.masters = \"a:1,b:4\"");
    List<byte[]> forms = new ArrayList<>();
    for (String each :
        List.of(
            CLEAN.replace("\n", " # a comment\n"),
            "\uFEFF" + CLEAN,
            CLEAN.replace("\n", "\r\n"),
            CLEAN.replace("\n", "\r"),
            CLEAN.replace(" = ", ":"),
            CLEAN.replace(",", ", "),
            CLEAN.replace(",", " "),
            CLEAN.replace("b:4", "b:4,"),
            CLUSTER + "oncefs.masters = [\"a:1\", \"b:4\"]",
            "oncefs {\n" + CLEAN.replace("oncefs.", "  ") + "}",
            "oncefs.masters = \"old:1\"\n" + CLEAN,
            CLUSTER + "masters = \"a:1,b:4\"\noncefs.masters = ${masters}",
            CLUSTER + "include \"masters.conf\"")) {
      forms.add(each.getBytes(UTF_8));
    }
    forms.add(("\uFEFF" + CLEAN).getBytes(UTF_16LE));
    for (byte[] each : forms) {
      Path file = Files.write(directory.resolve("oncefs.conf"), each);
      String form = new String(each, UTF_8);
      assertEquals(Optional.of(QUORUM), ClusterFile.find(file), form);
      Settings settings = SettingsLoader.load(file, SERVERS, Map.of());
      settings.check(Section.ALL, warning -> assertEquals("", warning, form));
      assertEquals(QUORUM.masters(), settings.master().masters(), form);
      assertEquals(QUORUM.masters(), settings.chunkserver().node().masters(), form);
    }
  }

  @Test
  void scriptsDoNotFallBackOnTheDefaultMasters() throws Exception {
    Path file = file(CLUSTER);
    assertEquals(
        file + " does not set oncefs.masters",
        assertThrows(IOException.class, () -> ClusterFile.read(file)).getMessage());
  }

  @Test
  void everyKeyHasARule() {
    assertEquals(
        Validated.leaves(ConfigFactory.defaultReference().withoutPath("oncefs.test")).keySet(),
        new TreeSet<>(Rules.ALL.keySet()));
  }

  @Test
  void configPrintNamesEveryBadValueWithItsLine() throws Exception {
    List<String> lines =
        List.of(
            "oncefs.client.read-ahead = banana",
            "oncefs.client.request-timeout = 0",
            "oncefs.client.poll = maybe",
            "oncefs.chunkserver.shards = 65",
            "oncefs.chunkserver.address = nowhere",
            "oncefs.chunkserver.rack = null",
            "oncefs.master.lease = 10",
            "oncefs.vote-timeout = 5",
            "oncefs.master.election-timeout-min = 2s",
            "oncefs.master.defaults.replication = 1",
            "oncefs.cluster = mine");
    CommandResult result = print(String.join("\n", lines)).exits(2);
    for (int i = 0; i < lines.size(); i++) {
      String place = " (" + directory.resolve("oncefs.conf") + ", line " + (i + 1) + ")";
      assertTrue(result.err().contains(lines.get(i) + place), lines.get(i) + " in " + result.err());
    }
  }

  @Test
  void mastersWithoutThePrefixAreRefused() throws Exception {
    for (String key : List.of("masters", "onecfs.masters", "OnceFS.masters")) {
      CommandResult result = print("\n" + key + " = \"a:1\"").exits(2);
      assertTrue(
          result.err().contains("line 2): this key has no effect; write oncefs.masters"),
          result.err());
    }
  }

  @Test
  void doubtfulSettingsAreWarningsAndOwnVariablesAreNot() throws Exception {
    CommandResult result =
        print("base = /data\nread-ahead = 1MiB\noncefs.client.request-timeout = 30").exits(0);
    List<String> warnings = result.err().lines().toList();
    assertEquals(2, warnings.size(), result.err());
    assertTrue(warnings.get(0).endsWith("write oncefs.client.read-ahead"), result.err());
    assertTrue(warnings.get(1).endsWith("for seconds write 30s"), result.err());
  }

  @Test
  void aBadClientSettingDoesNotKeepAServerDown() throws Exception {
    Settings settings =
        SettingsLoader.load(file(CLEAN + "oncefs.client.read-ahead = banana"), SERVERS, Map.of());
    List<String> warnings = new ArrayList<>();
    settings.check(Section.MASTER, warnings::add);
    assertEquals(1, warnings.size());
    assertThrows(CommandFailure.class, () -> settings.check(Section.CLIENT, warnings::add));
  }

  @Test
  void unitsIgnoreCaseForServers() throws Exception {
    Map<String, Long> sizes =
        Map.of(
            "1gb", 1_000_000_000L,
            "1 GIB", 1L << 30,
            "2g", 2L << 30,
            "512KB", 512_000L,
            "3 Megabytes", 3_000_000L);
    for (Map.Entry<String, Long> each : sizes.entrySet()) {
      Path file =
          file(CLEAN + "oncefs.master.trash = 2 Min\noncefs.chunkserver.memory = " + each.getKey());
      Settings settings = SettingsLoader.load(file, SERVERS, Map.of());
      assertEquals(each.getValue(), settings.chunkserver().store().memoryBytes());
      assertEquals(120_000, settings.master().maintenance().trashMillis());
    }
  }
}
