package io.oncefs.ops.bench.measure;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.oncefs.ops.cluster.ServerProcess;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** CPU times are available only on Linux. */
@EnabledOnOs(OS.LINUX)
class ProcessesTest {
  @TempDir private Path directory;

  @Test
  void reportsARestartedServer() throws Exception {
    Processes processes = new Processes(new RealHost(new HaltOnFault()).clock());
    try (ServerProcess server =
        new ServerProcess("server", List.of("sleep", "60"), directory.resolve("log"))) {
      server.start();
      processes.add(server);
      server.kill();
      server.start();
      Map<String, Double> used = processes.sample().cpuSeconds();
      assertFalse(used.getOrDefault("server", Double.NaN).isNaN(), used.toString());
    }
  }
}
