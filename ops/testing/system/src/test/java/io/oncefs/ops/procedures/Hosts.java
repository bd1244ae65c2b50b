package io.oncefs.ops.procedures;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.http.BuildVersion;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/**
 * Named hosts in Linux namespaces, each with the release on its PATH. They use the default ports,
 * so the manual's commands run as they are written. A host keeps its shell variables between
 * commands.
 */
final class Hosts implements AutoCloseable {
  static final String HOME = "/opt/operator";

  private static final String PREAMBLE =
      """
      cd
      [ ! -e .variables ] || . .variables
      trap 'export -p | grep -v " \\(OLD\\)\\?PWD\\| SHLVL" >~/.variables.$$ && mv ~/.variables.$$ ~/.variables' EXIT
      set -a
      """;

  private final Path root;
  private final Process network;
  private final Map<String, String> firstProcesses = new LinkedHashMap<>();

  /** A command that has been started. */
  record Running(String description, Process process, Path log) {
    int exit() throws InterruptedException, IOException {
      assertTrue(process.waitFor(15, TimeUnit.MINUTES), description + " hangs:\n" + output());
      return process.exitValue();
    }

    String output() throws IOException {
      return new String(Files.readAllBytes(log), UTF_8);
    }

    /** Returns the output and the messages of a command that must succeed. */
    String ok() throws InterruptedException, IOException {
      assertEquals(0, exit(), description + "\n" + output());
      return output();
    }
  }

  Hosts(Path root, String... names) throws Exception {
    this(root, Map.of(), names);
  }

  /**
   * Boots the hosts.
   *
   * @param programs further directories, by their paths below /opt
   */
  Hosts(Path root, Map<String, Path> programs, String... names) throws Exception {
    this.root = root;
    Path tools = Files.createDirectory(root.resolve("tools"));
    for (String each : List.of("hosts.sh", "scp", "writers.sh")) {
      try (InputStream script = Hosts.class.getResourceAsStream(each)) {
        Files.copy(script, tools.resolve(each));
      }
      Files.setPosixFilePermissions(
          tools.resolve(each), PosixFilePermissions.fromString("rwx------"));
    }
    String release = "oncefs-" + BuildVersion.current();
    Map<String, Path> mounts = new HashMap<>(programs);
    mounts.put("oncefs/" + release, distribution());
    mounts.put("java", Path.of(System.getProperty("java.home")));
    mounts.put("tools", tools);
    Path links = Files.createDirectory(root.resolve("mounts"));
    for (Map.Entry<String, Path> each : mounts.entrySet()) {
      Files.createSymbolicLink(
          links.resolve(each.getKey().replace('/', '+')), each.getValue().toRealPath());
    }
    List<String> command =
        new ArrayList<>(List.of("unshare", "--user", "--map-root-user", "--net", "--mount"));
    command.addAll(List.of(tools.resolve("hosts.sh").toString(), root.toString()));
    command.addAll(List.of(names));
    network = new ProcessBuilder(command).redirectErrorStream(true).start();
    BufferedReader booted = network.inputReader(UTF_8);
    for (String each : names) {
      String line = String.valueOf(booted.readLine());
      assertTrue(line.matches(each + " \\d+"), "the hosts do not boot: " + line);
      firstProcesses.put(each, line.substring(each.length() + 1));
      run(each, "ln -s " + release + " /opt/oncefs/current");
    }
    run(
        names[0],
        "set -- /opt/oncefs/current/lib/*.jsa; [ -s $1 ] || oncefs --create-class-archive");
  }

  private static Path distribution() {
    boolean quick = System.getProperty("java.io.tmpdir").endsWith("/quick");
    return Block.ROOT.resolve(quick ? "ops/target/quick/dist" : "ops/target/dist");
  }

  /** Returns a directory into which .ci/full has installed a program. */
  static Path installed(String name) {
    String cache =
        System.getenv().getOrDefault("XDG_CACHE_HOME", System.getenv("HOME") + "/.cache");
    return Path.of(cache, "oncefs", name);
  }

  /** Returns where this process finds a host's home directory. */
  Path home(String host) {
    return root.resolve(host + HOME);
  }

  /** Starts a script that stops at its first failure. */
  Running start(String host, String script) throws IOException {
    assertTrue(firstProcesses.containsKey(host), "there is no host " + host);
    Path log = Files.createTempFile(root, "output", "");
    ProcessBuilder builder =
        new ProcessBuilder(
            "nsenter",
            "-t",
            firstProcesses.get(host),
            "-U",
            "-n",
            "-m",
            "-u",
            "-p",
            "--preserve-credentials",
            "bash",
            "-ec",
            PREAMBLE + script);
    Map<String, String> environment = builder.environment();
    environment.keySet().retainAll(List.of("CI_RUN", "CI_STAGE", "TEST_FORK"));
    environment.put("HOME", HOME);
    environment.put("JAVA_HOME", "/opt/java");
    environment.put("PATH", "/opt/tools:/opt/oncefs/current/bin:/usr/sbin:/usr/bin:/sbin:/bin");
    environment.put("ONCEFS_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    process.getOutputStream().close();
    return new Running("on " + host + ": " + script, process, log);
  }

  /** Starts a script on this machine, which can copy files to the hosts but not reach them. */
  Running startOutside(Path directory, String script) throws IOException {
    Path log = Files.createTempFile(root, "output", "");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-ec", script).directory(directory.toFile());
    builder
        .environment()
        .merge("PATH", root.resolve("tools").toString(), (old, tools) -> tools + ":" + old);
    builder.environment().put("HOSTS", root.toString());
    return new Running(
        script, builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
  }

  /** Runs a script that must succeed, and returns what it printed. */
  String run(String host, String script) throws Exception {
    return start(host, script).ok();
  }

  /** Runs a script that must fail, and returns what it printed. */
  String fail(String host, String script) throws Exception {
    Running running = start(host, script);
    assertNotEquals(0, running.exit(), running.description() + "\n" + running.output());
    return running.output();
  }

  /** Repeats a script until it succeeds. */
  void await(String host, String script) {
    eventually(() -> run(host, script));
  }

  static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofMinutes(4))
        .untilAsserted(assertion);
  }

  /** Ends every process on every host. */
  @Override
  public void close() throws IOException {
    network.getOutputStream().close();
    network.onExit().join();
  }
}
