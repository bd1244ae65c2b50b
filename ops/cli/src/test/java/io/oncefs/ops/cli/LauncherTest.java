package io.oncefs.ops.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.cluster.Await;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests what {@code bin/oncefs} of an unpacked distribution passes to the JVM. A script replaces
 * the JVM.
 */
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
    Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
    fakeJvm(
        """
        [ -e /dev/fd/0 ] || echo "the VM would open its first file there" >"$RECORDED"
        [ -e /dev/fd/0 ] && { cat || echo refused; } >"$RECORDED"
        """);
  }

  /** Installs this script as the JVM. */
  private void fakeJvm(String script) throws IOException {
    Path java = directory.resolve("jdk/bin/java");
    Files.writeString(java, "#!/usr/bin/env bash\n" + script);
    java.toFile().setExecutable(true);
  }

  /** Returns what the JVM reads from standard input when the launcher gets these redirections. */
  private String inputWith(String redirections) throws IOException, InterruptedException {
    return recorded("bin/oncefs put - /file " + redirections);
  }

  /** Runs a shell line, and returns what the fake JVM recorded. */
  private String recorded(String line) throws IOException, InterruptedException {
    Path recorded = directory.resolve("recorded");
    ProcessBuilder builder = new ProcessBuilder("bash", "-c", line).directory(directory.toFile());
    builder.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
    builder.environment().put("RECORDED", recorded.toString());
    builder.start().waitFor();
    return Files.readString(recorded, UTF_8).strip();
  }

  @Test
  void aClosedInputStaysUnreadable() throws Exception {
    assertEquals("refused", inputWith("<&-"));
    assertEquals("refused", inputWith("<&- >&- 2>&-"));
    assertEquals("text", inputWith("<<<text"));
  }

  /**
   * ssh forwards locales that the host may lack. One bad category makes the JVM ignore the others.
   */
  @ParameterizedTest
  @CsvSource({"LC_ALL=xx_XX.UTF-8", "LANG=C.UTF-8 LC_TIME=xx_XX.UTF-8", "LC_ALL=POSIX", "LC_ALL="})
  void alwaysSelectsAUtf8Locale(String locale) throws Exception {
    fakeJvm("echo \"$LC_ALL\" >\"$RECORDED\"\n");
    assertEquals("C.UTF-8", recorded("unset LC_ALL LC_CTYPE LANG; " + locale + " bin/oncefs ls /"));
  }

  /** Servers are started through the launcher, so they get the same flags from every command. */
  @Test
  void exportsItsOwnPath() throws Exception {
    fakeJvm("echo \"$ONCEFS_LAUNCHER\" >\"$RECORDED\"\n");
    assertEquals(directory.toRealPath() + "/bin/oncefs", recorded("bin/oncefs metadata restore"));
  }

  @Test
  void keepsTheWarningsOfTheJvmOutOfTheOutput() throws Exception {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    fakeJvm("'" + java + "' \"$@\" >\"$RECORDED\" 2>errors\n");
    assertEquals("", recorded("ONCEFS_JAVA_OPTS='-Xms8m -Xmn16m' bin/oncefs cat /file"));
    String errors = Files.readString(directory.resolve("errors"));
    assertTrue(errors.contains("[warning][gc"), errors);
  }

  @Test
  void keepsMalformedBase64FromTheVectorCode() throws Exception {
    fakeJvm("echo \"$@\" >\"$RECORDED\"\n");
    assertTrue(recorded("bin/oncefs gateway").contains("-XX:-UseBASE64Intrinsics"));
  }

  @Test
  void refusesAnOlderJava() throws Exception {
    Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"21.0.8\"\n");
    String said = recorded("PATH=$JAVA_HOME/bin:$PATH bin/oncefs version 2>\"$RECORDED\"");
    assertTrue(said.startsWith("oncefs: needs Java 25 or newer."), said);
    assertTrue(said.contains("is Java 21."), said);
  }

  /** The link may be switched to another version while the process runs. */
  @Test
  void resolvesALinkToTheDistribution() throws Exception {
    fakeJvm("echo \"$@\" >\"$RECORDED\"\n");
    Files.createSymbolicLink(directory.resolve("current"), directory);
    String started = recorded("current/bin/oncefs master");
    assertTrue(started.contains("-cp " + directory.toRealPath() + "/lib/"), started);
  }

  /** Otherwise {@code bench price} would compare two identical clusters. */
  @Test
  void putsTheExtraClassPathFirst() throws Exception {
    fakeJvm("echo \"$@\" >\"$RECORDED\"\n");
    String started = recorded("ONCEFS_CLASSPATH=/patch bin/oncefs master");
    assertTrue(started.contains("-cp /patch:" + directory.toRealPath() + "/lib/"), started);
  }

  /**
   * Installs a fake JVM that writes class archives, and returns the file in which it records its
   * arguments.
   */
  private Path archivingJvm() throws IOException {
    fakeJvm(
        """
        for each in "$@"; do
          case $each in
            -XX:SharedClassListFile=*) list=${each#*=} ;;
            -XX:SharedArchiveFile=*) [ -z "$list" ] || cp "$list" "${each#*=}" ;;
          esac
        done
        echo "$@" >>"$RECORDED"
        """);
    Files.writeString(directory.resolve("lib/classlist"), "classes");
    Files.createFile(directory.resolve("built"));
    return Files.createFile(directory.resolve("recorded"));
  }

  private static long dumps(Path recorded) throws IOException {
    return Files.readAllLines(recorded).stream()
        .filter(each -> each.contains("-Xshare:dump"))
        .count();
  }

  @Test
  void classesAreArchivedAfterABuildAndThenUsed() throws Exception {
    Path recorded = archivingJvm();
    inputWith("");
    Await.until("an archive", Duration.ofSeconds(30), () -> archive().isPresent());
    inputWith("");
    List<String> lines = Files.readAllLines(recorded);
    String last = lines.get(lines.size() - 1);
    assertTrue(last.contains("-XX:SharedArchiveFile=" + archive().orElseThrow()), last);
    assertEquals(1, dumps(recorded));
  }

  /** The build of an image ends all background processes of a step. */
  @Test
  void createsTheArchiveOnRequestBeforeItExits() throws Exception {
    Path recorded = archivingJvm();
    String started = recorded("umask 077; bin/oncefs --create-class-archive && bin/oncefs master");
    Path archive = archive().orElseThrow();
    assertEquals(2, started.lines().count(), started);
    assertTrue(started.contains("-XX:SharedArchiveFile=" + archive + " "), started);
    assertTrue(Files.getPosixFilePermissions(archive).contains(PosixFilePermission.OTHERS_READ));
    assertEquals(1, dumps(recorded));
  }

  @Test
  void failsIfTheRequestedArchiveCannotBeCreated() throws Exception {
    fakeJvm("echo no space; exit 1");
    assertEquals(
        "oncefs: cannot create the class archive: no space\n1",
        recorded("{ bin/oncefs --create-class-archive; echo $?; } >\"$RECORDED\" 2>&1"));
  }

  /** The clock of the build machine may be ahead. */
  @Test
  void archivesABuildWithAFutureTimestampOnce() throws Exception {
    Path recorded = archivingJvm();
    File built = directory.resolve("built").toFile();
    assertTrue(built.setLastModified(built.lastModified() + 86_400_000));
    inputWith("");
    Await.until("an archive", Duration.ofSeconds(30), () -> archive().isPresent());
    inputWith("");
    assertTrue(archive().isPresent());
    assertEquals(1, dumps(recorded));
  }

  @Test
  void aJavaThatWasUpdatedInPlaceGetsAnArchiveOfItsOwn() throws Exception {
    Path recorded = archivingJvm();
    inputWith("");
    Await.until("an archive", Duration.ofSeconds(30), () -> archive().isPresent());
    Path before = archive().orElseThrow();
    Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"25.0.2\"\n");
    inputWith("");
    assertTrue(Files.notExists(before), "the old archive was not deleted");
    Await.until("another archive", Duration.ofSeconds(30), () -> archive().isPresent());
    assertEquals(2, dumps(recorded));
  }

  private Optional<Path> archive() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("lib"))) {
      return files
          .filter(each -> each.toString().endsWith(".jsa") && each.toFile().length() > 0)
          .findFirst();
    }
  }
}
