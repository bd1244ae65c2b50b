package io.oncefs.peers.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The CPU time that a system has used.
 *
 * @param processes the seconds of each process by name
 * @param compilers the part of them that JIT compilers used
 */
record CpuTimes(Map<String, Double> processes, double compilers) {
  /** Linux's USER_HZ, the unit of times in {@code /proc}. */
  private static final double TICKS_PER_SECOND = 100;

  private static final int USER_TICKS = 11;
  private static final int SYSTEM_TICKS = 12;

  /** Reads the times of the processes from Linux. It leaves out those that have exited. */
  static CpuTimes read(Map<String, Long> pids, boolean withCompilers) {
    Map<String, Double> processes = new TreeMap<>();
    double compilers = 0;
    for (Map.Entry<String, Long> each : pids.entrySet()) {
      Path process = Path.of("/proc", each.getValue().toString());
      stat(process).ifPresent(line -> processes.put(each.getKey(), seconds(line)));
      if (withCompilers) {
        compilers += compilerSeconds(process);
      }
    }
    return new CpuTimes(processes, compilers);
  }

  private static double compilerSeconds(Path process) {
    try (Stream<Path> threads = Files.list(process.resolve("task"))) {
      return threads
          .flatMap(thread -> stat(thread).stream())
          .filter(line -> line.contains(" CompilerThre"))
          .mapToDouble(CpuTimes::seconds)
          .sum();
    } catch (IOException | UncheckedIOException exited) {
      return 0;
    }
  }

  private static Optional<String> stat(Path task) {
    try {
      return Optional.of(Files.readString(task.resolve("stat"), StandardCharsets.ISO_8859_1));
    } catch (IOException exited) {
      return Optional.empty();
    }
  }

  private static double seconds(String stat) {
    // The command's name is in parentheses, and may contain any character.
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[SYSTEM_TICKS]))
        / TICKS_PER_SECOND;
  }

  /** Returns the time used since an earlier reading, by the processes that are in both. */
  CpuTimes since(CpuTimes earlier) {
    Map<String, Double> used = new TreeMap<>(processes);
    used.replaceAll((name, now) -> Math.max(0, now - earlier.processes.getOrDefault(name, now)));
    return new CpuTimes(used, Math.max(0, compilers - earlier.compilers));
  }

  double total() {
    return processes.values().stream().mapToDouble(Double::doubleValue).sum();
  }
}
