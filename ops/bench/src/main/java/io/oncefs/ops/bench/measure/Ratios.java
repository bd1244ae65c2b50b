package io.oncefs.ops.bench.measure;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Compares two variants of a workload over several pairs of consecutive measurements. */
public final class Ratios {
  private final List<Double> throughput = new ArrayList<>();
  private final List<Double> latency = new ArrayList<>();
  private final List<Double> cpu = new ArrayList<>();

  /** Adds one pair of measurements. */
  public void add(Figures candidate, Figures baseline) {
    throughput.add(candidate.value() / baseline.value());
    latency.add(median(candidate) / median(baseline));
    cpu.add(candidate.cpu() / baseline.cpu());
  }

  private static double median(Figures figures) {
    return figures.latencyMicros().getOrDefault("p50", Double.NaN);
  }

  /** Returns the median throughput ratio. */
  public double medianThroughput() {
    return median(throughput);
  }

  /**
   * Returns every throughput ratio, and the median ratios of latency and of CPU time per operation.
   */
  public Map<String, Object> notes() {
    Map<String, Object> notes = new LinkedHashMap<>();
    notes.put("throughputRatios", List.copyOf(throughput));
    notes.put("latencyRatio", median(latency));
    notes.put("cpuRatio", median(cpu));
    return notes;
  }

  /** Averages the two middle values if the count is even. */
  private static double median(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    int half = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(half)
        : (sorted.get(half - 1) + sorted.get(half)) / 2;
  }
}
