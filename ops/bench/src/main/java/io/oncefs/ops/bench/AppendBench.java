package io.oncefs.ops.bench;

import io.oncefs.client.AppendResult;
import io.oncefs.client.Appender;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.bench.measure.ClosedLoop;
import io.oncefs.ops.bench.measure.Figures;
import io.oncefs.ops.bench.measure.Latencies;
import io.oncefs.ops.bench.measure.Processes;
import io.oncefs.ops.bench.measure.Sample;
import io.oncefs.runtime.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures appends of one size in a closed loop, from one writer to one file or from many writers
 * to many files.
 */
public final class AppendBench {
  private static final int WARM_UP_BYTES = 1 << 10;
  private static final int WARM_UP_OUTSTANDING = 64;

  private final Clock clock;
  private final AppendPlan plan;
  private final Latencies latencies = new Latencies();
  private final ChunkEnds ends = new ChunkEnds();

  private AppendBench(Clock clock, AppendPlan plan) {
    this.clock = clock;
    this.plan = plan;
  }

  /**
   * Runs the benchmark.
   *
   * @param starts used only if the plan sets its own chunk size
   * @return the measurement of all appends, followed by one of the appends that crossed a chunk
   *     boundary, if there were any
   */
  public static List<Figures> run(
      OnceFs fs, AppendPlan plan, Processes processes, ChunkStarts starts)
      throws IOException, InterruptedException {
    return new AppendBench(processes.clock(), plan).run(fs, processes, starts);
  }

  /** Appends for the given time and deletes the file. */
  public static void warmUp(OnceFs fs, String path, Duration time, Clock clock)
      throws IOException, InterruptedException {
    try (Appender appender = fs.appender(path).open()) {
      new ClosedLoop(clock, WARM_UP_OUTSTANDING, (result, nanos) -> {})
          .run(List.of(appender), new byte[WARM_UP_BYTES], time);
    }
    fs.delete(path, false);
  }

  private List<Figures> run(OnceFs fs, Processes processes, ChunkStarts starts)
      throws IOException, InterruptedException {
    byte[] record = plan.record();
    ClosedLoop loop = new ClosedLoop(clock, plan.outstanding(), this::onAcknowledged);
    long startNanos = clock.nanos();
    try (OpenAppenders appenders = OpenAppenders.open(fs, plan)) {
      Map<String, Object> notes = new LinkedHashMap<>();
      notes.put("openSeconds", (clock.nanos() - startNanos) / 1e9);
      loop.run(appenders.all(), record, plan.warmup());
      latencies.reset();
      ends.reset();
      Sample before = processes.sample();
      long appends = loop.run(appenders.all(), record, plan.measured());
      Sample after = processes.sample();
      Figures all =
          Figures.ofOperations(plan.key(), appends, latencies, before, after).withNotes(notes);
      List<Figures> measured = new ArrayList<>(List.of(all));
      if (plan.measuresRollover()) {
        long[] chunkStarts = starts.of(plan.path());
        ChunkEnds.Split split = ends.split(chunkStarts, (long) record.length * plan.outstanding());
        if (split.atEnds().count() > 0) {
          measured.add(rollover(split, chunkStarts.length, before, after));
        }
      }
      return measured;
    }
  }

  private void onAcknowledged(AppendResult result, long nanos) {
    latencies.add(nanos);
    if (plan.measuresRollover()) {
      ends.add(result.offset(), nanos);
    }
  }

  private Figures rollover(ChunkEnds.Split split, int chunks, Sample before, Sample after) {
    Map<String, Object> notes = new LinkedHashMap<>();
    notes.put("chunks", chunks);
    notes.put("metAnEnd", split.atEnds().count());
    notes.put("othersP50Micros", split.elsewhere().micros(50));
    notes.put("othersP99Micros", split.elsewhere().micros(99));
    notes.put("othersMaxMicros", split.elsewhere().maxMicros());
    return Figures.ofLatency("rollover of " + plan.key(), split.atEnds(), before, after)
        .withNotes(notes);
  }
}
