package io.oncefs.ops.cli.file.list;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.common.Printable;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.GridPrinter;
import io.oncefs.ops.cli.command.Output;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.PathFailures;
import io.oncefs.ops.cli.command.RangeCheck;
import io.oncefs.ops.cli.config.Quantities;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cli.file.Globs;
import io.oncefs.ops.cli.file.TreeWalk;
import io.oncefs.ops.cli.file.transfer.ReadableBytes;
import io.oncefs.runtime.real.HaltOnFault;
import io.oncefs.runtime.real.RealHost;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code find}: prints the paths in a tree that pass the given tests. */
@Command(
    name = "find",
    mixinStandardHelpOptions = true,
    description =
        "Prints the paths in a tree that pass all given tests. For a number, +N means more than N"
            + " and -N means less than N.",
    footer = {"oncefs find /logs -name '*.log' -size +1G", "oncefs find /tmp -type f -mtime +7"})
public final class FindCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();
  @Spec private CommandSpec command = CommandSpec.create();

  /** The values of {@code -type}. */
  enum Type {
    f,
    d
  }

  @Option(
      names = {"-name", "--name"},
      paramLabel = "GLOB",
      description = "The name matches the pattern.")
  private @Nullable String name;

  @Option(
      names = {"-iname", "--iname"},
      paramLabel = "GLOB",
      description = "The name matches the pattern, ignoring case.")
  private @Nullable String nameInAnyCase;

  @Option(
      names = {"-type", "--type"},
      paramLabel = "f|d",
      description = "It is a file (f) or a directory (d).")
  private @Nullable Type type;

  @Option(
      names = {"-size", "--size"},
      paramLabel = "SIZE",
      description = "It is a file of this size, in bytes or with a unit such as K or G.")
  private List<String> size = List.of();

  @Option(
      names = {"-mtime", "--mtime"},
      paramLabel = "N",
      description = "It was modified N whole days ago.")
  private List<String> days = List.of();

  @Option(
      names = {"-mmin", "--mmin"},
      paramLabel = "N",
      description = "It was modified N whole minutes ago.")
  private List<String> minutes = List.of();

  @Option(
      names = {"-mindepth", "--min-depth"},
      paramLabel = "N",
      description = "It is at least N levels below PATH.")
  private int depthMin;

  @Option(
      names = {"-maxdepth", "--max-depth"},
      paramLabel = "N",
      description = "Descend at most N levels below PATH.")
  private int depthMax = Integer.MAX_VALUE;

  @Option(
      names = {"-print0", "--print0"},
      description = "End each path with a null character instead of a newline.")
  private boolean nullTerminated;

  @Parameters(
      paramLabel = "PATH",
      converter = ClusterPath.class,
      arity = "0..*",
      description = "Where to search. Default: /.")
  private List<String> paths = List.of("/");

  @Override
  public Integer call() throws Exception {
    RangeCheck.check("-mindepth", depthMin, 0, Integer.MAX_VALUE);
    RangeCheck.check("-maxdepth", depthMax, 0, Integer.MAX_VALUE);
    List<Predicate<FileInfo>> tests = tests();
    GridPrinter json = options.output().pages("type", "length", "modified", "path");
    PathFailures failures = new PathFailures();
    InexactLengths inexact = new InexactLengths();
    TreeWalk.Visitor visitor =
        (each, depth) -> {
          if (!size.isEmpty()) {
            inexact.check(each);
          }
          if (depth >= depthMin && tests.stream().allMatch(test -> test.test(each))) {
            print(each, json);
          }
        };
    try (OnceFs fs = cluster.connect()) {
      for (String path : Globs.expand(fs, paths)) {
        failures.attempt(() -> TreeWalk.walk(fs, fs.stat(path), depthMax, visitor));
      }
    }
    if (options.wantsJson()) {
      json.end();
    }
    command.commandLine().getOut().flush();
    inexact.report(options);
    failures.throwIfAny();
    return 0;
  }

  private void print(FileInfo each, GridPrinter json) {
    PrintWriter out = command.commandLine().getOut();
    if (options.wantsJson()) {
      json.row(
          each.directory() ? "dir" : "file",
          each.directory() || !each.lengthExact() ? null : each.length(),
          Instant.ofEpochMilli(each.modifiedMillis()).toString(),
          each.path());
    } else if (nullTerminated) {
      out.print(each.path() + '\0');
    } else {
      boolean forPeople = options.output().format() == Output.Format.table;
      out.println(forPeople ? Printable.of(each.path()) : each.path());
    }
  }

  private List<Predicate<FileInfo>> tests() throws CommandFailure {
    List<Predicate<FileInfo>> tests = new ArrayList<>();
    if (name != null) {
      Predicate<String> matcher = matcher(name);
      tests.add(each -> matcher.test(each.name()));
    }
    if (nameInAnyCase != null) {
      Predicate<String> matcher = matcher(nameInAnyCase.toLowerCase(Locale.ROOT));
      tests.add(each -> matcher.test(each.name().toLowerCase(Locale.ROOT)));
    }
    if (type != null) {
      tests.add(each -> each.directory() == (type == Type.d));
    }
    for (String text : size) {
      // find(1) marks bytes with c.
      LongPredicate bytes =
          comparison("-size", text.replaceFirst("(?<=\\d)c$", ""), new Quantities.Bytes()::convert);
      tests.add(
          each -> !each.directory() && each.lengthExact() && bytes.test(ReadableBytes.of(each)));
    }
    for (String text : days) {
      tests.add(age("-mtime", text, TimeUnit.DAYS));
    }
    for (String text : minutes) {
      tests.add(age("-mmin", text, TimeUnit.MINUTES));
    }
    return tests;
  }

  private static Predicate<String> matcher(String pattern) throws CommandFailure {
    try {
      return Globs.matcher(pattern);
    } catch (PatternSyntaxException malformed) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "'" + pattern + "' is not a valid pattern: " + malformed.getDescription(),
          null,
          malformed);
    }
  }

  private static Predicate<FileInfo> age(String option, String text, TimeUnit unit)
      throws CommandFailure {
    LongPredicate age = comparison(option, text, Long::valueOf);
    long now = new RealHost(new HaltOnFault()).clock().wallMillis();
    return each -> age.test(unit.convert(now - each.modifiedMillis(), TimeUnit.MILLISECONDS));
  }

  private static LongPredicate comparison(String option, String text, Function<String, Long> parser)
      throws CommandFailure {
    int sign = text.startsWith("+") ? 1 : text.startsWith("-") ? -1 : 0;
    try {
      long bound = parser.apply(text.substring(Math.abs(sign)));
      return value -> Long.signum(Long.compare(value, bound)) == sign;
    } catch (NumberFormatException | TypeConversionException malformed) {
      throw new CommandFailure(
          ExitCode.USAGE, option + " takes N, +N or -N, not '" + text + "'", null, malformed);
    }
  }
}
