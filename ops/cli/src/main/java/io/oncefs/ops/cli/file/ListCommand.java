package io.oncefs.ops.cli.file;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.GridPrinter;
import io.oncefs.ops.cli.command.OutputOptions;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code ls}. */
@Command(
    name = "ls",
    mixinStandardHelpOptions = true,
    description = "Lists a directory, or shows one file.",
    footer = {"oncefs ls /logs", "oncefs ls /logs -o json"})
public final class ListCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();

  @Parameters(
      paramLabel = "PATH",
      converter = ClusterPath.class,
      arity = "0..1",
      description = "A file or directory. Default: /.")
  private String path = "/";

  @Override
  public Integer call() throws Exception {
    InexactLengths unknown = new InexactLengths();
    try (OnceFs fs = cluster.connect()) {
      FileInfo asked = fs.stat(path);
      GridPrinter rows = options.output().pages("type", "length", "chunks", "modified", "path");
      Consumer<FileInfo> visitor =
          each -> {
            row(each, rows);
            unknown.look(each);
          };
      if (asked.directory()) {
        fs.forEachEntry(path, visitor);
      } else {
        visitor.accept(asked);
      }
      rows.end();
    }
    unknown.say(options);
    return 0;
  }

  private static void row(FileInfo each, GridPrinter rows) {
    rows.row(
        each.directory() ? "dir" : "file",
        each.directory() || !each.lengthExact() ? null : each.length(),
        each.directory() ? null : each.chunks(),
        Instant.ofEpochMilli(each.modifiedMillis()).toString(),
        each.path());
  }
}
