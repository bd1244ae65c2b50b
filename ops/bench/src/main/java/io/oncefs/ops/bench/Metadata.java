package io.oncefs.ops.bench;

import io.oncefs.client.OnceFs;
import io.oncefs.ops.bench.measure.Figures;
import io.oncefs.ops.bench.measure.Operations;
import io.oncefs.ops.bench.measure.Processes;
import io.oncefs.ops.bench.measure.Schedule;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** Measures create, stat and list. Each thread creates its files in its own directory. */
public final class Metadata {
  private static final int LISTED = 1_000;
  private static final int WARM_UP_THREADS = 64;

  private Metadata() {}

  /**
   * Warms up the metadata paths, which appends do not exercise. Creates run for the given time, and
   * stats and lists for half of it. Creates and stats run both with many threads and with one,
   * because concurrent requests share log entries and leadership checks and so take other code
   * paths.
   */
  public static void warmUp(OnceFs fs, String root, Duration time, Processes processes)
      throws IOException, InterruptedException {
    Schedule warmUpOnly = new Schedule(time, Duration.ZERO);
    AtomicLong created = new AtomicLong();
    Figures unused;
    for (int threads : List.of(WARM_UP_THREADS, 1)) {
      unused =
          Operations.run(
              "create",
              threads,
              warmUpOnly,
              processes,
              (thread, random) -> fs.create(root + "/" + thread + "/" + created.getAndIncrement()));
    }
    String listed = root + "/listed";
    fill(fs, listed);
    for (int threads : List.of(WARM_UP_THREADS, 1)) {
      unused =
          Operations.run(
              "stat",
              threads,
              new Schedule(time.dividedBy(2), Duration.ZERO),
              processes,
              (thread, random) -> fs.stat(listed + "/" + random.nextInt(LISTED)));
    }
    unused = list(fs, listed, 1, new Schedule(time.dividedBy(2), Duration.ZERO), processes);
  }

  /** Measures all three operations. */
  public static List<Figures> run(
      OnceFs fs, String root, int threads, Duration warmup, Duration measured, Processes processes)
      throws IOException, InterruptedException {
    Schedule times = new Schedule(warmup, measured);
    AtomicLongArray created = new AtomicLongArray(threads);
    for (int i = 0; i < threads; i++) {
      fs.mkdirs(root + "/" + i);
    }
    Figures create =
        Operations.run(
            "create",
            threads,
            times,
            processes,
            (thread, random) -> {
              fs.create(root + "/" + thread + "/" + created.get(thread));
              created.incrementAndGet(thread);
            });
    Figures stat =
        Operations.run(
            "stat",
            threads,
            times,
            processes,
            (thread, random) ->
                fs.stat(root + "/" + thread + "/" + random.nextLong(created.get(thread))));
    String listed = root + "/listed";
    fill(fs, listed);
    return List.of(create, stat, list(fs, listed, threads, times, processes));
  }

  private static void fill(OnceFs fs, String directory) throws IOException {
    for (int i = 0; i < LISTED; i++) {
      fs.create(directory + "/" + i);
    }
  }

  private static Figures list(
      OnceFs fs, String directory, int threads, Schedule times, Processes processes)
      throws IOException, InterruptedException {
    return Operations.run(
        "list " + LISTED,
        threads,
        times,
        processes,
        (thread, random) -> {
          if (fs.list(directory).size() != LISTED) {
            throw new IOException("a listing leaves entries out");
          }
        });
  }
}
