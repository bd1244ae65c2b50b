package io.oncefs.ops.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.cluster.Await;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code bin/oncefs} of an unpacked distribution hands to the Java VM: a script stands in. */
class LauncherTest {
  @TempDir private Path directory;

  @BeforeEach
  void unpack() throws IOException {
    Path launcher = directory.resolve("bin/oncefs");
    Files.createDirectories(launcher.getParent());
    Files.copy(Path.of("../bin/oncefs"), launcher);
    Files.createDirectories(directory.resolve("lib"));
    Files.createFile(directory.resolve("lib/oncefs-ops.jar"));
    Files.createDirectories(directory.resolve("jdk/bin"));
    Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"17.0.1\"\n");
    let(
        """
        [ -e /dev/fd/0 ] || echo "the VM would open its first file there" >"$TOLD"
        [ -e /dev/fd/0 ] && { cat || echo refused; } >"$TOLD"
        """);
  }

  /** What stands in for the VM does this. */
  private void let(String script) throws IOException {
    Path java = directory.resolve("jdk/bin/java");
    Files.writeString(java, "#!/usr/bin/env bash\n" + script);
    java.toFile().setExecutable(true);
  }

  /** What a program reads that is started with these redirections. */
  private String inputWith(String redirections) throws IOException, InterruptedException {
    return told("bin/oncefs put - /file " + redirections);
  }

  /** What the Java VM that this line starts has written down. */
  private String told(String line) throws IOException, InterruptedException {
    Path told = directory.resolve("told");
    ProcessBuilder builder = new ProcessBuilder("bash", "-c", line).directory(directory.toFile());
    builder.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
    builder.environment().put("TOLD", told.toString());
    builder.start().waitFor();
    return Files.readString(told, UTF_8).strip();
  }

  @Test
  void aClosedInputIsRefusedAndNotWhatTheVmOpensFirst() throws Exception {
    assertEquals("refused", inputWith("<&-"));
    assertEquals("refused", inputWith("<&- >&- 2>&-"));
    assertEquals("text", inputWith("<<<text"));
  }

  /** As ssh brings one along; one for dates alone makes the VM forget the others. */
  @ParameterizedTest
  @CsvSource({"LC_ALL=xx_XX.UTF-8", "LANG=C.UTF-8 LC_TIME=xx_XX.UTF-8", "LC_ALL=POSIX", "LC_ALL="})
  void namesOfFilesMayHoldAnyCharacterWhateverTheLocale(String set) throws Exception {
    let("echo \"$LC_ALL\" >\"$TOLD\"\n");
    assertEquals("C.UTF-8", told("unset LC_ALL LC_CTYPE LANG; " + set + " bin/oncefs ls /"));
  }

  /** Which gives each its flags: a master has the same heap whatever started it. */
  @Test
  void everyCommandIsToldTheLauncherToStartServersWith() throws Exception {
    let("echo \"$ONCEFS_LAUNCHER\" >\"$TOLD\"\n");
    assertEquals(directory.toRealPath() + "/bin/oncefs", told("bin/oncefs metadata restore"));
  }

  /** The link may name another version before it ends. */
  @Test
  void whatIsStartedThroughALinkRunsFromTheDirectoryItNamesThen() throws Exception {
    let("echo \"$@\" >\"$TOLD\"\n");
    Files.createSymbolicLink(directory.resolve("current"), directory);
    String started = told("current/bin/oncefs master");
    assertTrue(started.contains("-cp " + directory.toRealPath() + "/lib/"), started);
  }

  /** Else {@code bench price} would compare two clusters that are the same. */
  @Test
  void classesThatAreNamedComeFirst() throws Exception {
    let("echo \"$@\" >\"$TOLD\"\n");
    String started = told("ONCEFS_CLASSPATH=/patch bin/oncefs master");
    assertTrue(started.contains("-cp /patch:" + directory.toRealPath() + "/lib/"), started);
  }

  /** Has what stands in for the VM make archives, and write down what it is started with. */
  private Path noted() throws IOException {
    let(
        """
        for each in "$@"; do
          case $each in
            -XX:SharedClassListFile=*) list=${each#*=} ;;
            -XX:SharedArchiveFile=*) [ -z "$list" ] || cp "$list" "${each#*=}" ;;
          esac
        done
        echo "$@" >>"$TOLD"
        """);
    Files.writeString(directory.resolve("lib/classlist"), "classes");
    Files.createFile(directory.resolve("built"));
    return Files.createFile(directory.resolve("told"));
  }

  private static long dumps(Path told) throws IOException {
    return Files.readAllLines(told).stream().filter(each -> each.contains("-Xshare:dump")).count();
  }

  @Test
  void classesAreArchivedAfterABuildAndThenUsed() throws Exception {
    Path told = noted();
    inputWith("");
    Await.until("an archive", Duration.ofSeconds(30), () -> archive().isPresent());
    inputWith("");
    List<String> lines = Files.readAllLines(told);
    String last = lines.get(lines.size() - 1);
    assertTrue(last.contains("-XX:SharedArchiveFile=" + archive().orElseThrow()), last);
    assertEquals(1, dumps(told));
  }

  /** The clock of the machine it was built on may be ahead. */
  @Test
  void aBuildOfTomorrowIsArchivedOnce() throws Exception {
    Path told = noted();
    File built = directory.resolve("built").toFile();
    assertTrue(built.setLastModified(built.lastModified() + 86_400_000));
    inputWith("");
    Await.until("an archive", Duration.ofSeconds(30), () -> archive().isPresent());
    inputWith("");
    assertTrue(archive().isPresent());
    assertEquals(1, dumps(told));
  }

  @Test
  void aJavaThatWasUpdatedInPlaceGetsAnArchiveOfItsOwn() throws Exception {
    Path told = noted();
    inputWith("");
    Await.until("an archive", Duration.ofSeconds(30), () -> archive().isPresent());
    Path before = archive().orElseThrow();
    Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"17.0.2\"\n");
    inputWith("");
    assertTrue(Files.notExists(before), "it takes space for nothing");
    Await.until("another archive", Duration.ofSeconds(30), () -> archive().isPresent());
    assertEquals(2, dumps(told));
  }

  private Optional<Path> archive() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("lib"))) {
      return files
          .filter(each -> each.toString().endsWith(".jsa") && each.toFile().length() > 0)
          .findFirst();
    }
  }
}
