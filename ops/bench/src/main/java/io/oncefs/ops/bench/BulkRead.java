package io.oncefs.ops.bench;

import io.oncefs.client.OnceFs;
import io.oncefs.ops.bench.measure.Figures;
import io.oncefs.ops.bench.measure.Processes;
import io.oncefs.ops.bench.measure.Sample;
import io.oncefs.runtime.Clock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Measures sequential reads of one file. */
public final class BulkRead {
  private static final int READ_BYTES = 1 << 20;

  private BulkRead() {}

  /** Reads the file repeatedly for the given time, and at least once. */
  public static void warmUp(OnceFs fs, String path, Duration time, Processes processes)
      throws IOException {
    Clock clock = processes.clock();
    long end = clock.nanos() + time.toNanos();
    do {
      read(fs, path);
    } while (clock.nanos() - end < 0);
  }

  /** Reads the file once to fill the page cache, and measures a second read. */
  public static Figures warm(OnceFs fs, String path, Processes processes) throws IOException {
    read(fs, path);
    return measure("read warm", fs, path, processes);
  }

  /**
   * Measures a read with an empty page cache. Returns empty if this process may not drop the cache.
   */
  public static Optional<Figures> cold(OnceFs fs, String path, Processes processes)
      throws IOException, InterruptedException {
    return dropPageCache()
        ? Optional.of(measure("read cold", fs, path, processes))
        : Optional.empty();
  }

  private static Figures measure(String key, OnceFs fs, String path, Processes processes)
      throws IOException {
    Sample before = processes.sample();
    long bytes = read(fs, path);
    return Figures.ofBytes(key, bytes, before, processes.sample());
  }

  private static long read(OnceFs fs, String path) throws IOException {
    byte[] buffer = new byte[READ_BYTES];
    long bytes = 0;
    try (InputStream in = fs.open(path)) {
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        bytes += count;
      }
    }
    return bytes;
  }

  private static boolean dropPageCache() throws IOException, InterruptedException {
    Path dropCaches = Path.of("/proc/sys/vm/drop_caches");
    if (!Files.isWritable(dropCaches)) {
      return false;
    }
    new ProcessBuilder("sync").inheritIO().start().waitFor();
    Files.writeString(dropCaches, "3\n", StandardCharsets.US_ASCII);
    return true;
  }
}
