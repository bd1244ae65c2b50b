package io.oncefs.ops.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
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

  private final Path root;

  /** The exit code and the output of a process. */
  record Result(int exit, String out, String err) {
    /** The standard output of a process that must have succeeded. */
    String ok() {
      assertEquals(0, exit, out + err);
      return out;
    }
  }

  Installation() throws Exception {
    root = Files.createTempDirectory("oncefs release");
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.createDirectory(work());
    Files.setPosixFilePermissions(work(), PosixFilePermissions.fromString("rwxrwxrwx"));
    exec(List.of("tar", "-xzf", archive().toString(), "-C", root.toString())).ok();
    exec(List.of("chmod", "-R", "a-w", directory().toString())).ok();
  }

  private static Path archive() throws IOException {
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(Path.of("../target"), "oncefs-" + VERSION + "-*.tar.gz")) {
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
  Result shell(String line) throws Exception {
    List<String> command = new ArrayList<>();
    if (ROOT) {
      command.addAll(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
    }
    command.addAll(List.of("bash", "-o", "pipefail", "-ec", line));
    return exec(command);
  }

  /** Runs a program as the user of the tests. */
  Result exec(List<String> command) throws IOException, InterruptedException {
    Path out = root.resolve("out");
    Path err = root.resolve("err");
    ProcessBuilder builder = new ProcessBuilder(command).directory(work().toFile());
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("ONCEFS_"));
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("PATH", directory().resolve("bin") + ":" + System.getenv("PATH"));
    environment.put("XDG_DATA_HOME", work().toString());
    environment.put("XDG_CONFIG_HOME", work().toString());
    environment.put("ONCEFS_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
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
  public void close() throws IOException {
    try {
      if (Files.exists(cluster())) {
        exec(List.of(directory().resolve("bin/stop").toString()));
      }
      exec(List.of("chmod", "-R", "u+w", root.toString())).ok();
      new ProcessBuilder("rm", "-rf", root.toString()).start().waitFor();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
