package io.oncefs.ops.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.oncefs.runtime.real.Threads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerProcessTest {
  @TempDir Path directory;

  /** Starts a server, prints its process id, and waits. */
  static final class Parent {
    private Parent() {}

    public static void main(String[] arguments) throws Exception {
      ServerProcess server =
          new ServerProcess("server", List.of("sleep", "600"), Path.of(arguments[0]));
      server.start();
      System.out.println(server.pid());
      Threads.pause(Duration.ofMinutes(10));
    }
  }

  @Test
  void aServerExitsWhenItsParentIsTerminated() throws Exception {
    Process parent =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Parent.class.getName(),
                directory.resolve("log").toString())
            .start();
    ProcessHandle server =
        ProcessHandle.of(Long.parseLong(parent.inputReader(UTF_8).readLine())).orElseThrow();
    try {
      parent.destroy();
      parent.waitFor();
      assertFalse(server.isAlive());
    } finally {
      server.destroyForcibly();
    }
  }
}
