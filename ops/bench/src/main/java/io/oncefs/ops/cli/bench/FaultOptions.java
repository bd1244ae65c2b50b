package io.oncefs.ops.cli.bench;

import io.oncefs.ops.bench.Failover;
import io.oncefs.ops.bench.measure.Figures;
import io.oncefs.ops.cli.command.ExitCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Collects and summarizes the results of all faults in one failover benchmark. */
final class FaultOptions {
  private final Map<String, List<Figures>> all = new LinkedHashMap<>();
  private ExitCode exitCode = ExitCode.OK;

  /** Takes note of one, and says what is to be told at once: above all which records are wrong. */
  List<String> add(String what, Failover.Result result) {
    all.computeIfAbsent(what, unused -> new ArrayList<>()).add(result.figures());
    List<String> lines = new ArrayList<>();
    lines.add(what + ": " + Math.round(result.figures().value()) + " ms");
    result.anomalies().forEach(wrong -> lines.add(wrong.toString()));
    if (!result.anomalies().isEmpty()) {
      exitCode = ExitCode.FAILED;
    }
    return lines;
  }

  /** How the figures of each kind of strike spread. */
  List<String> summary() {
    List<String> lines = new ArrayList<>();
    all.forEach((what, figures) -> lines.add(summary(what, figures)));
    return lines;
  }

  ExitCode exitCode() {
    return exitCode;
  }

  private static String summary(String what, List<Figures> figures) {
    return what
        + ": appends "
        + spread(figures.stream().mapToLong(each -> Math.round(each.value())))
        + "; before the fault "
        + spread(noted(figures, Failover.CALM_MILLIS))
        + "; metadata "
        + spread(noted(figures, Failover.METADATA_MILLIS));
  }

  private static LongStream noted(List<Figures> figures, String note) {
    return figures.stream()
        .map(each -> each.notes().get(note))
        .mapToLong(each -> ((Number) each).longValue());
  }

  private static String spread(LongStream millis) {
    List<Long> sorted = millis.sorted().boxed().toList();
    return sorted.stream().map(String::valueOf).collect(Collectors.joining(" "))
        + " ms, median "
        + sorted.get(sorted.size() / 2);
  }
}
