package io.oncefs.ops.cli.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.ops.bench.measure.Baselines;
import io.oncefs.ops.bench.measure.Baselines.Baseline;
import io.oncefs.ops.bench.measure.Figures;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Collects measurements, and prints them alone or next to baselines. */
final class Report {
  @Mixin private OutputOptions options = new OutputOptions();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  private final List<Figures> all = new ArrayList<>();
  private @Nullable Path results;
  private @Nullable Path versus;

  @Option(
      names = "--results",
      paramLabel = "FILE",
      description = "Append one line of JSON for each measurement to this file.")
  void results(Path file) {
    Path directory = file.toAbsolutePath().getParent();
    if (directory == null || !Files.isDirectory(directory) || Files.isDirectory(file)) {
      throw usageError("--results must be a file in a directory that exists, not " + file);
    }
    results = file;
  }

  @Option(
      names = "--vs",
      paramLabel = "FILE",
      description = "Compare with the results in this file, from an earlier --results.")
  void versus(Path file) {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw usageError("--vs must be a file that can be read, not " + file);
    }
    versus = file;
  }

  /** Rejects a bad option while parsing, rather than after minutes of measuring. */
  private ParameterException usageError(String reason) {
    return new ParameterException(command.commandLine(), reason);
  }

  void say(String line) {
    options.say(line);
  }

  /** Records a measurement, and appends it to the results file immediately. */
  void add(Figures figures) throws IOException {
    if (!figures.hasCompletedWork()) {
      throw new IOException(
          figures.key() + ": nothing completed during the measurement; raise --seconds");
    }
    all.add(figures);
    if (results != null) {
      Files.writeString(
          results,
          new ObjectMapper().writeValueAsString(figures) + "\n",
          StandardCharsets.UTF_8,
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    }
  }

  /** Prints all measurements. */
  void print() throws IOException {
    if (options.wantsJson()) {
      options.output().json(all);
    } else if (versus == null) {
      options.output().print(table());
    } else {
      options.output().print(comparisonTable(Baselines.read(versus)));
    }
  }

  private Grid table() {
    Grid grid =
        Grid.of(
            "work",
            "value",
            "unit",
            "p50Us",
            "p99Us",
            "p999Us",
            "cpuPerUnit",
            "flushes",
            "rest",
            "stolen");
    for (Figures each : all) {
      grid.row(
          each.key(),
          rounded(each.value()),
          each.unit(),
          micros(each, "p50"),
          micros(each, "p99"),
          micros(each, "p999"),
          perUnit(each, each.cpu()),
          perUnit(each, each.flushes()),
          rounded(each.restCores()),
          rounded(each.stolenCores()));
    }
    return grid;
  }

  private Grid comparisonTable(Baselines baselines) {
    Grid grid =
        Grid.of(
            "work",
            "value",
            "unit",
            "bestDurable",
            "by",
            "ratio",
            "bestOfAny",
            "byAny",
            "ratioAny");
    for (Figures each : all) {
      Optional<Baseline> durable = baselines.best(each, true);
      Optional<Baseline> any = baselines.best(each, false);
      grid.row(
          each.key(),
          rounded(each.value()),
          each.unit(),
          durable.map(baseline -> (Object) rounded(baseline.value())).orElse(null),
          durable.map(Baseline::name).orElse(null),
          durable.map(baseline -> (Object) rounded(each.ratioTo(baseline.value()))).orElse(null),
          any.map(baseline -> (Object) rounded(baseline.value())).orElse(null),
          any.map(Baseline::name).orElse(null),
          any.map(baseline -> (Object) rounded(each.ratioTo(baseline.value()))).orElse(null));
    }
    return grid;
  }

  private static @Nullable Object micros(Figures figures, String percentile) {
    Double value = figures.latencyMicros().get(percentile);
    return value == null ? null : (Object) Math.round(value);
  }

  /** Returns a cost per unit of work, or null if the measurement has only a total. */
  private static @Nullable Object perUnit(Figures figures, double cost) {
    return figures.countsWork() ? (Object) rounded(cost) : null;
  }

  private static double rounded(double value) {
    return value >= 100 ? Math.round(value) : Math.round(value * 100) / 100.0;
  }
}
