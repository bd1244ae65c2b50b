package io.oncefs.ops.cli.file.namespace;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.GridPrinter;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.file.ClusterOptions;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code undelete}: restores a file or directory from the trash. */
@Command(
    name = "undelete",
    mixinStandardHelpOptions = true,
    description =
        "Restores a deleted file or directory from the trash. If the path was deleted several"
            + " times, the latest deletion is restored.",
    footer = {"oncefs undelete --list", "oncefs undelete /log"})
public final class UndeleteCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();

  @Option(names = "--list", description = "List the contents of the trash.")
  private boolean list;

  @Option(
      names = "--to",
      paramLabel = "PATH",
      converter = ClusterPath.class,
      description = "Restore to this path instead of the original one.")
  private String to = "";

  @Parameters(
      paramLabel = "PATH",
      converter = ClusterPath.class,
      arity = "0..1",
      description = "The original path.")
  private String path = "";

  @Override
  public Integer call() throws Exception {
    if (list != path.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "give a path, or --list", "oncefs undelete --list");
    }
    return list ? listTrash() : restore();
  }

  private int restore() throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      FileInfo restored = fs.undelete(path, to.isEmpty() ? path : to);
      options.confirm("restored " + restored.path(), Map.of("path", restored.path()));
    }
    return ExitCode.OK.number();
  }

  private int listTrash() throws CommandFailure, OnceFsException {
    GridPrinter rows = options.output().pages("path", "kind", "length", "deleted", "leftSeconds");
    try (OnceFs fs = cluster.connect()) {
      fs.forEachDeleted(
          "/",
          each ->
              rows.row(
                  each.path(),
                  each.directory() ? "directory" : "file",
                  each.length(),
                  Instant.ofEpochMilli(each.deletedMillis()).toString(),
                  each.leftMillis() / 1_000));
    }
    rows.end();
    return ExitCode.OK.number();
  }
}
