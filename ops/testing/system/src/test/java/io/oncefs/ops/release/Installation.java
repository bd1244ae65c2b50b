package io.oncefs.ops.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.cli.CommandResult;
import io.oncefs.ops.testbed.Fsck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The release archive, unpacked into a read-only directory outside the checkout. Its scripts run as
 * an ordinary user, even when the tests run as root.
 */
final class Installation implements AutoCloseable {
  static final String VERSION = System.getProperty("oncefs.test.version");
  static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

  private static final boolean ROOT = System.getProperty("user.name").equals("root");

  private static final String CLASS_ARCHIVE = "classes.jsa";

  private static Path sharedLibraries;

  private final Path root;
  private String javaOptions = "-XX:TieredStopAtLevel=1";

  /** The exit code and the output of a process. */
  record Result(int exit, String out, String err) {
    /** The standard output of a process that must have succeeded. */
    String ok() {
      assertEquals(0, exit, out + err);
      return out;
    }
  }

  Installation() throws Exception {
    this("oncefs release");
    unpack();
    makeReadOnly();
  }

  private Installation(String name) throws Exception {
    root = Files.createTempDirectory(name);
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.createDirectory(work());
    Files.setPosixFilePermissions(work(), PosixFilePermissions.fromString("rwxrwxrwx"));
  }

  private void unpack() throws Exception {
    exec(List.of("tar", "-xzf", archive().toString(), "-C", root.toString())).ok();
  }

  /**
   * Returns an installation whose processes start from a class data sharing archive, for tests that
   * start many. The archive is made only once, so {@code lib} is a link to another copy of the
   * release.
   */
  static Installation withClassArchive() throws Exception {
    Path shared = sharedLibraries();
    Installation installed = new Installation("oncefs release");
    Path top = Files.createDirectory(installed.directory());
    Files.setPosixFilePermissions(top, PosixFilePermissions.fromString("rwxr-xr-x"));
    try (DirectoryStream<Path> others =
        Files.newDirectoryStream(shared.getParent(), each -> !each.equals(shared))) {
      for (Path each : others) {
        installed.exec(List.of("cp", "-Rp", each.toString(), top.toString())).ok();
      }
    }
    Files.createSymbolicLink(top.resolve("lib"), shared);
    installed.makeReadOnly();
    installed.javaOptions += " -Xshare:on -XX:SharedArchiveFile=" + shared.resolve(CLASS_ARCHIVE);
    return installed;
  }

  /** Returns the release's libraries with their class archive, which last until the JVM exits. */
  private static synchronized Path sharedLibraries() throws Exception {
    if (sharedLibraries == null) {
      Installation copy = new Installation("oncefs-libraries");
      Runtime.getRuntime().addShutdownHook(new Thread(copy::close));
      copy.unpack();
      Path libraries = copy.directory().resolve("lib");
      copy.exec(
              List.of(
                  JAVA.toString(),
                  "-Xmx512m",
                  "-Xshare:dump",
                  "-XX:+UseCompactObjectHeaders",
                  "--enable-native-access=ALL-UNNAMED",
                  "-XX:SharedClassListFile=" + libraries.resolve("classlist"),
                  "-XX:SharedArchiveFile=" + libraries.resolve(CLASS_ARCHIVE),
                  "-cp",
                  libraries.resolve("oncefs-ops.jar").toString()))
          .ok();
      copy.exec(List.of("chmod", "a+r", libraries.resolve(CLASS_ARCHIVE).toString())).ok();
      copy.makeReadOnly();
      sharedLibraries = libraries;
    }
    return sharedLibraries;
  }

  private void makeReadOnly() throws Exception {
    exec(List.of("chmod", "-R", "a-w", directory().toString())).ok();
  }

  private static Path archive() throws IOException {
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(Path.of("../../target"), "oncefs-" + VERSION + "-*.tar.gz")) {
      return found.iterator().next().toAbsolutePath();
    }
  }

  /** The top directory of the archive. */
  Path directory() {
    return root.resolve("oncefs-" + VERSION);
  }

  /** The user's working directory, and the only one that the user can write. */
  Path work() {
    return root.resolve("work");
  }

  /** The default directory of a cluster. */
  Path cluster() {
    return work().resolve("oncefs/local");
  }

  /** Unpacks the cluster that a release has written into the working directory. */
  void unpackFixture(String release) throws Exception {
    Files.copy(
        Path.of("../compat/fixtures", release + ".tar.gz"), work().resolve("fixture.tar.gz"));
    shell("tar -xzf fixture.tar.gz").ok();
  }

  /** Runs a line of shell as the user, with the scripts on the PATH. */
  Result shell(String line) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    if (ROOT) {
      command.addAll(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
    }
    command.addAll(List.of("bash", "-o", "pipefail", "-ec", line));
    return exec(command);
  }

  /**
   * Runs a command on the cluster in the test's process, which saves the start of a JVM. It is for
   * commands that neither start servers nor write local files.
   */
  Result inProcess(String arguments) {
    List<String> line = new ArrayList<>(List.of(arguments.split(" ", -1)));
    line.add(configOption());
    CommandResult result = CommandResult.run(line.toArray(String[]::new));
    return new Result(result.exit(), result.out(), result.err());
  }

  /** Checks all files, as soon as their new chunks are fully replicated. */
  void awaitCleanFsck() {
    Fsck.awaitClean("/", configOption());
  }

  private String configOption() {
    return "--config=" + cluster().resolve("oncefs.conf");
  }

  /** Runs a program as the user of the tests. */
  Result exec(List<String> command) throws IOException, InterruptedException {
    Path out = root.resolve("out");
    Path err = root.resolve("err");
    ProcessBuilder builder = new ProcessBuilder(command).directory(work().toFile());
    Map<String, String> environment = builder.environment();
    // Only the build's long timeouts are passed on.
    environment.keySet().removeIf(name -> name.matches("ONCEFS_(?!.*(TIMEOUT|SILENCE)).*"));
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("PATH", directory().resolve("bin") + ":" + System.getenv("PATH"));
    environment.put("XDG_DATA_HOME", work().toString());
    environment.put("XDG_CONFIG_HOME", work().toString());
    environment.put("ONCEFS_JAVA_OPTS", javaOptions);
    if (Files.exists(cluster().resolve("oncefs.conf"))) {
      environment.put("ONCEFS_CONFIG", cluster().resolve("oncefs.conf").toString());
    }
    Process process = builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    process.getOutputStream().close();
    boolean ended = process.waitFor(10, TimeUnit.MINUTES);
    if (!ended) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    assertTrue(ended, command + " did not end: " + Files.readString(err));
    return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
  }

  @Override
  public void close() {
    try {
      if (Files.exists(cluster())) {
        // As root, the launcher could write to the directory, and would build a class archive.
        shell("stop");
      }
      exec(List.of("chmod", "-R", "u+w", root.toString())).ok();
      new ProcessBuilder("rm", "-rf", root.toString()).start().waitFor();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
