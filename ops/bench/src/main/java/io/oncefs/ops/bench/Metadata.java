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

/** Creates, stats and lists, each by so many threads that have a directory of their own. */
public final class Metadata {
  private static final int LISTED = 1_000;
  private static final int WARM_UP_THREADS = 64;

  private Metadata() {}

  /**
   * Creates for so long with many threads and as long with one, stats for half as long with each,
   * and lists for half as long, nothing of it measured. What appends warm up is not what answers
   * these; and many threads hardly warm what is done for one: they share entries of the log, and
   * proofs that a master leads.
   */
  public static void warmUp(OnceFs fs, String root, Duration time, Processes processes)
      throws IOException, InterruptedException {
    Schedule uncounted = new Schedule(time, Duration.ZERO);
    AtomicLong made = new AtomicLong();
    Figures unused;
    for (int threads : List.of(WARM_UP_THREADS, 1)) {
      unused =
          Operations.run(
              "create",
              threads,
              uncounted,
              processes,
              (thread, random) -> fs.create(root + "/" + thread + "/" + made.getAndIncrement()));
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

  /** Runs all three and says what was measured. */
  public static List<Figures> run(
      OnceFs fs, String root, int threads, Duration warmup, Duration measured, Processes processes)
      throws IOException, InterruptedException {
    Schedule times = new Schedule(warmup, measured);
    AtomicLongArray made = new AtomicLongArray(threads);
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
              fs.create(root + "/" + thread + "/" + made.get(thread));
              made.incrementAndGet(thread);
            });
    Figures stat =
        Operations.run(
            "stat",
            threads,
            times,
            processes,
            (thread, random) ->
                fs.stat(root + "/" + thread + "/" + random.nextLong(made.get(thread))));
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
