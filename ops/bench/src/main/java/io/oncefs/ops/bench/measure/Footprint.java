package io.oncefs.ops.bench.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a server's memory and disk use. */
public final class Footprint {
  private static final Pattern RESIDENT = Pattern.compile("(?m)^VmRSS:\\s+([0-9]+) kB$");
  private static final Pattern HEAP =
      Pattern.compile("(?m)^jvm_memory_used_bytes\\{area=\"heap\"\\} (\\S+)$");
  private static final double KIB_PER_MIB = 1 << 10;
  private static final double MIB = 1 << 20;

  private Footprint() {}

  /** Returns the resident memory of a process in MiB, or NaN if it is not available. */
  public static double residentMib(long pid) {
    try {
      Matcher found =
          RESIDENT.matcher(
              Files.readString(Path.of("/proc/" + pid + "/status"), StandardCharsets.ISO_8859_1));
      return found.find() ? Long.parseLong(found.group(1)) / KIB_PER_MIB : Double.NaN;
    } catch (IOException unavailable) {
      return Double.NaN;
    }
  }

  /**
   * Returns the used heap in MiB, including garbage, from a metrics page. Returns NaN if the metric
   * is missing.
   */
  public static double heapMib(String metrics) {
    Matcher found = HEAP.matcher(metrics);
    return found.find() ? Double.parseDouble(found.group(1)) / MIB : Double.NaN;
  }

  /** Returns the size of the files below a directory in MiB. Hard links count once. */
  public static double diskMib(Path directory) throws IOException {
    Set<Object> seen = new HashSet<>();
    long bytes = 0;
    try (Stream<Path> tree = Files.walk(directory)) {
      for (Path each : tree.filter(Files::isRegularFile).toList()) {
        bytes += bytesOf(each, seen);
      }
    } catch (UncheckedIOException gone) {
      throw gone.getCause();
    }
    return bytes / MIB;
  }

  /** Returns 0 for a file that was already counted or has just been deleted. */
  private static long bytesOf(Path file, Set<Object> seen) throws IOException {
    try {
      return seen.add(Files.getAttribute(file, "unix:ino")) ? Files.size(file) : 0;
    } catch (NoSuchFileException gone) {
      return 0;
    }
  }
}
