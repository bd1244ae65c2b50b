package io.oncefs.ops.cli.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.oncefs.ops.bench.measure.Baselines;
import io.oncefs.ops.bench.measure.Baselines.Rival;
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

/** Where figures go, and what they are held against. */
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
      throw refusal("--results must be a file in a directory that exists, not " + file);
    }
    results = file;
  }

  @Option(
      names = "--vs",
      paramLabel = "FILE",
      description =
          "Compare with the results in this file, from an earlier --results or from the harness for"
              + " other systems.")
  void versus(Path file) {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw refusal("--vs must be a file that can be read, not " + file);
    }
    versus = file;
  }

  /** At once: not when minutes of measuring are over. */
  private ParameterException refusal(String why) {
    return new ParameterException(command.commandLine(), why);
  }

  void say(String line) {
    options.say(line);
  }

  /** Takes note of one measurement, at once. */
  void add(Figures figures) throws IOException {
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

  /** Prints all of them. */
  void print() throws IOException {
    if (options.wantsJson()) {
      options.output().json(all);
    } else if (versus == null) {
      options.output().print(alone());
    } else {
      options.output().print(beside(Baselines.read(versus)));
    }
  }

  private Grid alone() {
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
          rounded(each.cpu()),
          rounded(each.flushes()),
          rounded(each.restCores()),
          rounded(each.stolenCores()));
    }
    return grid;
  }

  private Grid beside(Baselines rivals) {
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
      Optional<Rival> durable = rivals.best(each, true);
      Optional<Rival> any = rivals.best(each, false);
      grid.row(
          each.key(),
          rounded(each.value()),
          each.unit(),
          durable.map(rival -> (Object) rounded(rival.value())).orElse(null),
          durable.map(Rival::name).orElse(null),
          durable.map(rival -> (Object) rounded(each.ratioTo(rival.value()))).orElse(null),
          any.map(rival -> (Object) rounded(rival.value())).orElse(null),
          any.map(Rival::name).orElse(null),
          any.map(rival -> (Object) rounded(each.ratioTo(rival.value()))).orElse(null));
    }
    return grid;
  }

  private static @Nullable Object micros(Figures figures, String percentile) {
    Double value = figures.latencyMicros().get(percentile);
    return value == null ? null : (Object) Math.round(value);
  }

  private static double rounded(double value) {
    return value >= 100 ? Math.round(value) : Math.round(value * 100) / 100.0;
  }
}
