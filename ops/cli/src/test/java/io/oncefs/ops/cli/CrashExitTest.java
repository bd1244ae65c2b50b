package io.oncefs.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CrashExitTest {
  @Test
  void aCrashedCommandExitsAlthoughOtherThreadsRun(@TempDir Path directory) throws Exception {
    Path output = directory.resolve("output");
    Path tests = Path.of(Crash.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            tests + File.pathSeparator + System.getProperty("java.class.path"),
            Crash.class.getName());
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(process.waitFor(60, TimeUnit.SECONDS), "the process is still running");
    } finally {
      process.destroyForcibly();
    }
    String printed = Files.readString(output);
    assertEquals(1, process.exitValue(), printed);
    assertTrue(printed.contains("NullPointerException"), printed);
  }

  /** Starts a thread that never ends, and then makes the entry point throw. */
  static final class Crash {
    private Crash() {}

    public static void main(String[] args) {
      new Thread(new Semaphore(0)::acquireUninterruptibly).start();
      Main.main(null);
    }
  }
}
