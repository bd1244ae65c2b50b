package io.oncefs.ops.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.oncefs.ops.chaos.testbed.Shell;
import io.oncefs.ops.cluster.JavaCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs a short {@code ops/testing/chaos/run} with the classes of this build. */
@Tag("full")
class ChaosTest {
  /**
   * The time includes the start of the servers. A short run ends as soon as its faults are done.
   */
  private static final String SECONDS = "290";

  private static final long LIMIT_SECONDS = 480;

  /** Holds the servers' logs, so it is kept if the test fails. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @Test
  @Timeout(540)
  void noFaultLosesDuplicatesOrChangesAnAcknowledgedAppend() throws Exception {
    for (String each : List.of("bash", "id", "ip", "nsenter", "mkfs.ext4", "mount")) {
      assumeTrue(Shell.find(each).isPresent(), each + " is not installed");
    }
    assumeTrue(Shell.run(List.of("id", "-u")).output().equals("0"), "not root");
    Path out = directory.resolve("out");
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of("../chaos/run").toAbsolutePath().normalize().toString(),
                "--seconds",
                SECONDS,
                "--no-install",
                "--report",
                directory.resolve("report").toString())
            .redirectErrorStream(true)
            .redirectOutput(out.toFile());
    // The faults must meet the timeouts of production.
    builder.environment().keySet().removeIf(name -> name.matches("ONCEFS_.*(TIMEOUT|SILENCE).*"));
    builder.environment().put("ONCEFS_LAUNCHER", launcher().toString());
    builder.environment().put("TMPDIR", directory.toString());
    Process run = builder.start();
    boolean ended = run.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS);
    if (!ended) {
      // The script cleans up on SIGTERM.
      run.destroy();
      run.waitFor();
    }
    String output = Files.readString(out, UTF_8);
    System.out.println(output);
    assertTrue(ended, output);
    assertEquals(0, run.exitValue(), output);
    assertTrue(output.contains("PASS"), output);
  }

  /** Writes a launcher that the script uses instead of the installed one. */
  private Path launcher() throws Exception {
    String java =
        JavaCommand.sameClassPath("512m", List.of()).stream()
            .map(each -> "'" + each + "'")
            .collect(Collectors.joining(" "));
    Path launcher = directory.resolve("launcher");
    Files.writeString(launcher, "#!/bin/sh\nexec " + java + " \"$@\"\n", UTF_8);
    assertTrue(launcher.toFile().setExecutable(true));
    return launcher;
  }
}
