package io.oncefs.interop.kafka;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Holds samples of many sizes, and finds the sizes that do not level off. It divides the samples
 * after the warm-up into thirds, and compares the last third with each of the other two.
 */
final class SizeHistory {
  /** A mean may grow by this share from one third to the next. */
  private static final double GROWTH_MAX = 0.1;

  /**
   * The means of a queue that fills and empties differ by chance. An excess over the share counts
   * as noise up to this many standard errors.
   */
  private static final double STANDARD_ERRORS = 3;

  /**
   * The unit of a size. A size that is near zero varies by more than a tenth, so each unit has a
   * growth that counts as noise.
   */
  enum Unit {
    ITEMS(5),
    BYTES(64 << 10);

    private final long noise;

    Unit(long noise) {
      this.noise = noise;
    }
  }

  record Size(String name, Unit unit) {}

  /** The result of a comparison, from the best to the worst. */
  private enum Verdict {
    LEVEL,
    NOISE,
    GROWING
  }

  private final int warmUpSamples;
  private final List<Map<Size, Long>> samples = new ArrayList<>();

  /**
   * @param warmUpSamples the number of first samples in which every size may still grow
   */
  SizeHistory(int warmUpSamples) {
    this.warmUpSamples = warmUpSamples;
  }

  /** Adds the next sample. A size that it lacks is zero. */
  void add(Map<Size, Long> sample) {
    samples.add(Map.copyOf(sample));
  }

  /** Returns the mean of a size in the first (0), middle (1) or last (2) third. */
  double mean(Size size, int third) {
    return values(size, third).average().orElseThrow();
  }

  private DoubleStream values(Size size, int third) {
    List<Map<Size, Long>> judged = samples.subList(warmUpSamples, samples.size());
    return judged.subList(judged.size() * third / 3, judged.size() * (third + 1) / 3).stream()
        .mapToDouble(each -> each.getOrDefault(size, 0L));
  }

  private List<Size> sizes() {
    return samples.stream()
        .flatMap(each -> each.keySet().stream())
        .distinct()
        .sorted(Comparator.comparing(Size::name))
        .toList();
  }

  private Verdict verdict(Size size) {
    return Collections.max(List.of(compareWith(size, 0), compareWith(size, 1)));
  }

  /** Compares the last third with an earlier one. */
  private Verdict compareWith(Size size, int third) {
    double earlier = mean(size, third);
    double last = mean(size, 2);
    double excess = last - earlier * Math.pow(1 + GROWTH_MAX, 2 - third);
    if (excess <= 0) {
      return Verdict.LEVEL;
    }
    if (last - earlier <= size.unit().noise) {
      return Verdict.NOISE;
    }
    // A large scatter could hide any growth. A queue also falls back to its earlier mean.
    if (last >= 2 * earlier
        && values(size, 2).allMatch(each -> each > earlier + size.unit().noise)) {
      return Verdict.GROWING;
    }
    double error = Math.hypot(standardError(size, third), standardError(size, 2));
    return excess <= STANDARD_ERRORS * error ? Verdict.NOISE : Verdict.GROWING;
  }

  /**
   * Returns the standard error of the mean of a third. It comes from the scatter around the line
   * that fits that third, so a steady growth does not count as scatter.
   */
  private double standardError(Size size, int third) {
    double[] values = values(size, third).toArray();
    int count = values.length;
    double mean = mean(size, third);
    double xx = 0;
    double xy = 0;
    double yy = 0;
    for (int i = 0; i < count; i++) {
      double x = i - (count - 1) / 2.0;
      double y = values[i] - mean;
      xx += x * x;
      xy += x * y;
      yy += y * y;
    }
    return count < 3 ? 0 : Math.sqrt(Math.max(0, yy - xy * xy / xx) / (count - 2) / count);
  }

  /** Describes the sizes that still grow. */
  List<String> growing() {
    return describe(sizes().stream().filter(each -> verdict(each) == Verdict.GROWING));
  }

  /** Describes the sizes that pass only because their growth counts as noise. */
  List<String> excused() {
    return describe(sizes().stream().filter(each -> verdict(each) == Verdict.NOISE));
  }

  /** Describes every size. */
  List<String> all() {
    return describe(sizes().stream());
  }

  private List<String> describe(Stream<Size> sizes) {
    return sizes
        .map(each ->
            "%s: %.0f, %.0f, %.0f"
                .formatted(each.name(), mean(each, 0), mean(each, 1), mean(each, 2)))
        .toList();
  }

  /** Returns a line for each size, with its name and all samples, separated by tabs. */
  List<String> table() {
    return sizes().stream()
        .map(size ->
            samples.stream()
                .map(each -> each.getOrDefault(size, 0L).toString())
                .collect(Collectors.joining("\t", size.name() + "\t", "")))
        .toList();
  }
}
