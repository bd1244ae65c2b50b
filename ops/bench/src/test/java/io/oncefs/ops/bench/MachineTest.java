package io.oncefs.ops.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.ops.bench.measure.Processes;
import io.oncefs.ops.bench.measure.Schedule;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MachineTest {
  private static final Schedule SHORT_RUN = new Schedule(Duration.ZERO, Duration.ofMillis(300));

  @TempDir private Path directory;
  private final Processes processes = new Processes(new RealHost(new HaltOnFault()).clock());

  @ParameterizedTest
  @EnumSource
  void runsRoundsAndLeavesNoFiles(Machine.Disk disk) throws Exception {
    Machine.Round round = new Machine.Round(disk, 4 << 10);

    assertEquals(round.key() + " x1", Machine.run(directory, round, SHORT_RUN, processes).key());

    try (Stream<Path> left = Files.list(directory)) {
      assertEquals(List.of(), left.toList());
    }
  }

  @Test
  void reportsWhyTheReplicasCannotWrite() {
    Machine.Round round = new Machine.Round(Machine.Disk.GROW, 4 << 10);
    Path missing = directory.resolve("missing");

    IOException failed =
        assertThrows(IOException.class, () -> Machine.run(missing, round, SHORT_RUN, processes));

    String reason = failed.getSuppressed()[0].getMessage();
    assertTrue(reason.contains(missing.toString()), reason);
  }
}
