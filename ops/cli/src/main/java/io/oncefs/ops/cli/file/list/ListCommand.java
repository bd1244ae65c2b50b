package io.oncefs.ops.cli.file.list;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.GridPrinter;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.PathFailures;
import io.oncefs.ops.cli.command.SizeOptions;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cli.file.Globs;
import io.oncefs.ops.cli.file.TreeWalk;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ls}: lists files and directories. */
@Command(
    name = "ls",
    mixinStandardHelpOptions = true,
    description = "Lists directories, or shows files.",
    footer = {"oncefs ls /logs", "oncefs ls -lRH /logs", "oncefs ls '/logs/*.log' -o json"})
public final class ListCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();
  @Mixin private SizeOptions sizes = new SizeOptions();

  @Option(
      names = {"-l", "--long"},
      description =
          "Also show the id, replication, chunk size, first offset and whether a file is finished.")
  private boolean detailed;

  @Option(
      names = {"-R", "--recursive"},
      description = "List subdirectories too.")
  private boolean recursive;

  @Option(
      names = {"-d", "--directory"},
      description = "Show directories themselves, not their contents.")
  private boolean itself;

  @Parameters(
      paramLabel = "PATH",
      converter = ClusterPath.class,
      arity = "0..*",
      description = "Files, directories or globs. Default: /.")
  private List<String> paths = List.of("/");

  @Override
  public Integer call() throws Exception {
    InexactLengths inexact = new InexactLengths();
    PathFailures failures = new PathFailures();
    GridPrinter rows = options.output().pages(columns());
    int depthMax = itself ? 0 : recursive ? Integer.MAX_VALUE : 1;
    TreeWalk.Visitor visitor =
        (each, depth) -> {
          if (depth > 0 || itself || !each.directory()) {
            rows.row(cells(each));
            inexact.check(each);
          }
        };
    try (OnceFs fs = cluster.connect()) {
      List<String> all = Globs.expand(fs, paths);
      for (String path : all) {
        failures.attempt(() -> TreeWalk.walk(fs, fs.stat(path), depthMax, visitor));
      }
      if (failures.count() == 0 || !rows.isEmpty()) {
        rows.end();
      }
    }
    inexact.report(options);
    failures.throwIfAny();
    return 0;
  }

  private String[] columns() {
    List<String> columns = new ArrayList<>(List.of("type", "length", "chunks"));
    if (detailed) {
      columns.addAll(List.of("id", "replication", "chunkBytes", "firstOffset", "finished"));
    }
    columns.addAll(List.of("modified", "path"));
    return columns.toArray(String[]::new);
  }

  private @Nullable Object[] cells(FileInfo each) {
    boolean file = !each.directory();
    List<@Nullable Object> cells = new ArrayList<>();
    cells.add(file ? "file" : "dir");
    cells.add(file && each.lengthExact() ? sizes.cell(each.length(), options) : null);
    cells.add(file ? each.chunks() : null);
    if (detailed) {
      cells.add(each.id());
      cells.add(file ? each.replication() : null);
      cells.add(file ? sizes.cell(each.chunkBytes(), options) : null);
      cells.add(file ? sizes.cell(each.firstOffset(), options) : null);
      cells.add(file ? each.finished() : null);
    }
    cells.add(Instant.ofEpochMilli(each.modifiedMillis()).toString());
    cells.add(each.path());
    return cells.toArray();
  }
}
