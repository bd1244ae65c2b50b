package io.oncefs.ops.bench.measure;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of one measurement, which is written as one line of JSON.
 *
 * @param key the workload and its size, such as {@code append 1024 x16}; the same for every system
 * @param value the main result, in {@code unit}
 * @param latencyMicros the latency by percentile; empty if it was not measured
 * @param cpu the CPU seconds of all processes per million operations or per GiB; their total unless
 *     the measurement {@linkplain #countsWork counts work}
 * @param cpuSeconds the CPU seconds of each process
 * @param flushes the machine's disk flushes per operation or per MiB; their total unless the
 *     measurement counts work
 * @param restCores the cores that unrelated processes used, which reveals a disturbed run
 * @param stolenCores the cores that the hypervisor withheld from this machine
 * @param notes further values that are specific to the benchmark
 */
public record Figures(
    String key,
    double value,
    String unit,
    double seconds,
    Map<String, Double> latencyMicros,
    double cpu,
    Map<String, Double> cpuSeconds,
    double flushes,
    double restCores,
    double stolenCores,
    Map<String, Object> notes,
    Map<String, String> machine) {
  static final String PER_SECOND = "/s";
  static final String MEGABYTES = "MB/s";
  static final String MILLIS = "ms";
  static final String RATIO = "ratio";
  public static final String MEBIBYTES = "MiB";
  public static final String CORES = "cores";

  private static final double MILLION = 1e6;
  private static final double GIB = 1L << 30;
  private static final double MIB = 1 << 20;

  /** Returns the rate of operations between two samples. */
  public static Figures ofOperations(
      String key, long operations, Latencies latencies, Sample before, Sample after) {
    double seconds = after.secondsSince(before);
    return of(
        key,
        operations / seconds,
        PER_SECOND,
        latencies,
        before,
        after,
        operations / MILLION,
        (double) operations);
  }

  /** Returns the throughput between two samples. */
  public static Figures ofBytes(String key, long bytes, Sample before, Sample after) {
    double seconds = after.secondsSince(before);
    return of(
        key, bytes / MILLION / seconds, MEGABYTES, null, before, after, bytes / GIB, bytes / MIB);
  }

  /** Returns a measurement whose value is the median latency. */
  public static Figures ofLatency(String key, Latencies latencies, Sample before, Sample after) {
    double operations = Math.max(1, latencies.count());
    return of(
        key,
        latencies.micros(50) / 1000,
        MILLIS,
        latencies,
        before,
        after,
        operations / MILLION,
        operations);
  }

  /** Returns a measurement whose value is the ratio of two others. */
  public static Figures ofRatio(
      String key, double ratio, Sample before, Sample after, Map<String, Object> notes) {
    return of(key, ratio, RATIO, null, before, after, 1, 1).withNotes(notes);
  }

  /** Returns a measurement whose value is a duration. */
  public static Figures ofPause(
      String key, double millis, Sample before, Sample after, Map<String, Object> notes) {
    Figures bare = of(key, millis, MILLIS, null, before, after, 1, 1);
    return bare.withNotes(notes);
  }

  /** Returns a measurement of any other quantity, such as memory use. */
  public static Figures ofAmount(
      String key,
      double value,
      String unit,
      Sample before,
      Sample after,
      Map<String, Object> notes) {
    return of(key, value, unit, null, before, after, 1, 1).withNotes(notes);
  }

  private static Figures of(
      String key,
      double value,
      String unit,
      @Nullable Latencies latencies,
      Sample before,
      Sample after,
      double cpuUnits,
      double flushUnits) {
    Map<String, Double> cpu = after.cpuSince(before);
    double used = cpu.values().stream().mapToDouble(Double::doubleValue).sum();
    double seconds = after.secondsSince(before);
    return new Figures(
        key,
        value,
        unit,
        seconds,
        latencies == null ? Map.of() : percentiles(latencies),
        used / cpuUnits,
        cpu,
        (after.flushes() - before.flushes()) / flushUnits,
        Math.max(0, (after.busySeconds() - before.busySeconds() - used) / seconds),
        (after.stolenSeconds() - before.stolenSeconds()) / seconds,
        Map.of(),
        thisMachine());
  }

  public Figures withNotes(Map<String, Object> newNotes) {
    return new Figures(
        key,
        value,
        unit,
        seconds,
        latencyMicros,
        cpu,
        cpuSeconds,
        flushes,
        restCores,
        stolenCores,
        newNotes,
        machine);
  }

  /** Returns a copy with another key. */
  public Figures withKey(String otherKey) {
    return new Figures(
        otherKey,
        value,
        unit,
        seconds,
        latencyMicros,
        cpu,
        cpuSeconds,
        flushes,
        restCores,
        stolenCores,
        notes,
        machine);
  }

  /** Compares this value with a baseline. A ratio above 1 means that this one is better. */
  public double ratioTo(double baseline) {
    return isLowerBetter() ? baseline / value : value / baseline;
  }

  /** Whether operations or bytes were counted. They are not for a ratio, a pause or an amount. */
  public boolean countsWork() {
    return unit.equals(PER_SECOND) || unit.equals(MEGABYTES) || !latencyMicros.isEmpty();
  }

  /** Whether any work completed. Without it, there are no costs per unit of work. */
  public boolean hasCompletedWork() {
    return Double.isFinite(cpu);
  }

  /** Whether a lower value is better, as it is for time, memory and CPU use. */
  boolean isLowerBetter() {
    return List.of(MILLIS, MEBIBYTES, CORES).contains(unit);
  }

  private static Map<String, Double> percentiles(Latencies latencies) {
    Map<String, Double> micros = new LinkedHashMap<>();
    micros.put("p50", latencies.micros(50));
    micros.put("p90", latencies.micros(90));
    micros.put("p99", latencies.micros(99));
    micros.put("p999", latencies.micros(99.9));
    micros.put("max", latencies.maxMicros());
    micros.put("mean", latencies.meanMicros());
    return micros;
  }

  private static Map<String, String> thisMachine() {
    Map<String, String> machine = new LinkedHashMap<>();
    machine.put("processors", Integer.toString(Runtime.getRuntime().availableProcessors()));
    machine.put("os", System.getProperty("os.name") + " " + System.getProperty("os.version"));
    machine.put("java", Runtime.version().toString());
    return machine;
  }
}
