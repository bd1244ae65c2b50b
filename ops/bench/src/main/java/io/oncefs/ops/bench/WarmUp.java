package io.oncefs.ops.bench;

import io.oncefs.client.OnceFs;
import io.oncefs.ops.bench.measure.Figures;
import io.oncefs.ops.bench.measure.Operations;
import io.oncefs.ops.bench.measure.Processes;
import io.oncefs.ops.bench.measure.Sample;
import io.oncefs.ops.bench.measure.Schedule;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Measures how long new masters take to reach their speed, while the JIT compilers work. */
public final class WarmUp {
  private static final int THREADS = 16;
  private static final double SHARE = 0.8;
  private static final Duration SLICE = Duration.ofSeconds(3);

  private WarmUp() {}

  /** Creates files for some time. The final rate is the median of the last third of that time. */
  public static Figures run(OnceFs fs, String root, Duration time, Processes processes)
      throws IOException, InterruptedException {
    AtomicLong created = new AtomicLong();
    List<Long> rates = new ArrayList<>();
    List<Double> ends = new ArrayList<>();
    Sample before = processes.sample();
    Sample after;
    do {
      Figures slice =
          Operations.run(
              "create",
              THREADS,
              new Schedule(Duration.ZERO, SLICE),
              processes,
              (thread, random) -> fs.create(root + "/" + thread + "/" + created.getAndIncrement()));
      after = processes.sample();
      rates.add(Math.round(slice.value()));
      ends.add(after.secondsSince(before));
    } while (after.secondsSince(before) < time.toSeconds());
    List<Long> last = rates.stream().skip(rates.size() * 2L / 3).sorted().toList();
    long finalRate = last.get(last.size() / 2);
    int reached = 0;
    while (rates.get(reached) < SHARE * finalRate) {
      reached++;
    }
    return Figures.ofPause(
        "warm-up of create x" + THREADS,
        ends.get(reached) * 1e3,
        before,
        after,
        Map.of("finalRate", finalRate, "rates", rates));
  }
}
