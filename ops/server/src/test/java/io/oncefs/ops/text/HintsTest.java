package io.oncefs.ops.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.Printable;
import io.oncefs.common.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HintsTest {
  @TempDir private Path directory;

  private String install(String name) throws IOException {
    Path bin = Files.createDirectories(directory.resolve(name));
    assertTrue(Files.createFile(bin.resolve("oncefs")).toFile().setExecutable(true));
    return bin.toString();
  }

  private static String launcher(String bin, String path) {
    return Hints.of(Map.of("ONCEFS_BIN", bin, "PATH", path)).launcher();
  }

  @Test
  void theLauncherIsBareOnlyIfThePathLeadsToIt() throws IOException {
    String bin = install("my bin");
    String full = "'" + bin + "/oncefs'";
    assertEquals("oncefs", Hints.of(Map.of()).launcher());
    assertEquals("oncefs", launcher(bin, directory + ":" + bin + "/"));
    assertEquals(full, launcher(bin, directory.toString()));
    assertEquals(full, launcher(bin, install("older") + ":" + bin));
  }

  @Test
  void commandsGetTheLauncherAndTheClusterWhileNamesStayAsTheyAre() {
    Hints hints = new Hints("/opt/oncefs", "my.conf", "");
    assertEquals(
        "/my oncefs ls exists; next: /opt/oncefs rm '/a; b: oncefs ls' --config my.conf, or"
            + " /opt/oncefs stop --dir d",
        hints.complete(
            "/my oncefs ls exists; next: oncefs rm '/a; b: oncefs ls', or oncefs stop --dir d"));
  }

  @Test
  void aQuotedNameSurvivesEscapingAndTheShell() throws Exception {
    String name = "/it's $HOME " + (char) 0x202e + "a";
    Process shell =
        new ProcessBuilder("bash", "-c", Printable.of("printf %s " + ShellWord.of(name))).start();
    assertEquals(name, new String(shell.getInputStream().readAllBytes(), UTF_8));
  }
}
