package io.oncefs.ops.cli.file.list;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.QuotaInfo;
import io.oncefs.client.StoragePolicy;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.PathFailures;
import io.oncefs.ops.cli.command.RangeCheck;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.command.SizeOptions;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cli.file.Globs;
import io.oncefs.ops.cli.file.transfer.AbandonedUploads;
import io.oncefs.ops.text.Counted;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code du}: shows the space that a tree uses. */
@Command(
    name = "du",
    description =
        "Counts the files, directories, bytes and chunks of a tree. Bytes are counted once, not per"
            + " replica. For a directory with a quota, it shows the bytes that the quota counts,"
            + " without walking the tree.")
public final class UsageCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();
  @Mixin private SizeOptions sizes = new SizeOptions();

  @Option(
      names = {"-s", "--summarize"},
      description = "Print one row for each path. This is the default.")
  private boolean summarize;

  @Option(
      names = {"-d", "--max-depth"},
      paramLabel = "N",
      description = "Also print a row for each directory down to N levels below PATH.")
  private int depth;

  @Option(names = "--walk", description = "Walk a directory even if it has a quota.")
  private boolean walk;

  @Option(
      names = "--tiers",
      description =
          "Print the bytes of each path in each tier, and those that are replicated. Also print"
              + " their stored size and their keys.")
  private boolean tiers;

  @Parameters(
      paramLabel = "PATH",
      converter = ClusterPath.class,
      arity = "0..*",
      description = "Files, directories or globs. Default: /.")
  private List<String> paths = List.of("/");

  private final Grid grid = Grid.of("bytes", "files", "directories", "chunks", "path");
  private final Grid byTier = Grid.of("bytes", "tier", "path", "storedBytes", "keys");

  @Override
  public Integer call() throws Exception {
    RangeCheck.check("--max-depth", depth, 0, Integer.MAX_VALUE);
    if ((summarize || tiers) && depth > 0) {
      throw new CommandFailure(
          ExitCode.USAGE,
          (tiers ? "--tiers" : "--summarize") + " cannot be combined with --max-depth");
    }
    PathFailures failures = new PathFailures();
    AbandonedUploads abandoned = AbandonedUploads.byLocalClock();
    InexactLengths inexact = new InexactLengths();
    Consumer<FileInfo> onFile =
        file -> {
          abandoned.check(file);
          inexact.check(file);
        };
    try (OnceFs fs = cluster.connect()) {
      for (String path : Globs.expand(fs, paths)) {
        failures.attempt(
            path,
            () -> {
              if (tiers) {
                measureTiers(fs, path, onFile, failures);
              } else {
                measure(fs, path, new Usage(onFile, failures));
              }
            });
      }
    }
    Grid shown = tiers ? byTier : grid;
    if (!shown.rows().isEmpty()) {
      options.output().print(shown);
    }
    inexact.report(options);
    abandoned.report(options);
    failures.throwIfAny();
    return 0;
  }

  private void measure(OnceFs fs, String path, Usage usage) throws OnceFsException {
    FileInfo top = fs.stat(path);
    QuotaInfo quota = walk || depth > 0 || !top.directory() ? null : fs.quota(path).orElse(null);
    if (quota != null) {
      grid.row(sizes.cell(quota.bytes(), options), null, null, null, path);
      options.say(
          path
              + " has a quota, which counts "
              + Counted.of(quota.names(), "name")
              + " and each open chunk at its capacity; for exact figures: oncefs du --walk "
              + ShellQuote.of(path));
      return;
    }
    usage.add(fs, top, depth, this::addRow);
    addRow(path, usage);
    if (usage.tooDeep() > 0) {
      options.say(path + ": " + usage.warning());
    }
  }

  private void measureTiers(
      OnceFs fs, String path, Consumer<FileInfo> onFile, PathFailures failures)
      throws OnceFsException {
    TierUsage usage = new TierUsage();
    Usage walked =
        new Usage(
            onFile.andThen(file -> failures.attempt(file.path(), () -> usage.add(fs, file))),
            failures);
    walked.add(fs, fs.stat(path), 0, (directory, below) -> {});
    usage.byTier().putIfAbsent(StoragePolicy.REPLICATED.tier(), TierUsage.Totals.NONE);
    usage
        .byTier()
        .forEach((tier, totals) ->
            byTier.row(
                sizes.cell(totals.bytes(), options),
                tier,
                path,
                sizes.cell(totals.storedBytes(), options),
                totals.keyNames()));
    if (walked.tooDeep() > 0) {
      options.say(path + ": " + walked.warning());
    }
  }

  private void addRow(String path, Usage usage) {
    grid.row(
        sizes.cell(usage.bytes(), options),
        usage.files(),
        usage.directories(),
        usage.chunks(),
        path);
  }
}
