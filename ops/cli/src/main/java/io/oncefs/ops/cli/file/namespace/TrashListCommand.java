package io.oncefs.ops.cli.file.namespace;

import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.GridPrinter;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.SizeOptions;
import io.oncefs.ops.cli.file.ClusterOptions;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code trash ls}: lists the deletions that can be undone. */
@Command(
    name = "ls",
    description =
        "Lists the deleted files and directories that you may restore, by path and then oldest"
            + " first.",
    footer = "oncefs trash ls /logs -H")
final class TrashListCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();
  @Mixin private SizeOptions sizes = new SizeOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "PATH",
      converter = ClusterPath.class,
      description = "List only what was deleted at or below this path, or what matches this glob.")
  private String path = "/";

  @Override
  public Integer call() throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      List<String> matches = TrashGlobs.expand(fs, path);
      // Without a match, it may still be the literal name of a directory above the deletions.
      print(fs, matches.isEmpty() ? List.of(path) : matches, options, sizes);
    }
    return ExitCode.OK.number();
  }

  /** Prints the deletions at and below the paths. */
  static void print(OnceFs fs, List<String> paths, OutputOptions options, SizeOptions sizes)
      throws OnceFsException {
    GridPrinter rows = options.output().pages("path", "kind", "length", "deleted", "leftSeconds");
    for (String top : paths) {
      fs.forEachDeleted(
          top,
          each ->
              rows.row(
                  each.path(),
                  each.directory() ? "directory" : "file",
                  sizes.cell(each.length(), options),
                  Instant.ofEpochMilli(each.deletedMillis()).toString(),
                  each.leftMillis() / 1_000));
    }
    rows.end();
  }
}
