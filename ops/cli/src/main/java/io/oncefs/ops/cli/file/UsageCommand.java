package io.oncefs.ops.cli.file;

import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.SizeOptions;
import io.oncefs.ops.cli.file.transfer.AbandonedUploads;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code du}. */
@Command(
    name = "du",
    mixinStandardHelpOptions = true,
    description =
        "Counts the files, directories, bytes and chunks of a tree. Bytes are counted once, not per"
            + " replica.")
public final class UsageCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();
  @Mixin private SizeOptions sizes = new SizeOptions();

  @Option(
      names = {"-s", "--summarize"},
      description = "Accepted for compatibility. There is always one row for each path.")
  @SuppressWarnings("UnusedVariable")
  private boolean summarize;

  @Parameters(
      paramLabel = "PATH",
      converter = ClusterPath.class,
      arity = "0..*",
      description = "Files, directories or globs. Default: /.")
  private List<String> paths = List.of("/");

  @Override
  public Integer call() throws Exception {
    try (OnceFs fs = cluster.connect()) {
      Grid grid = Grid.of("bytes", "files", "directories", "chunks", "path");
      AbandonedUploads left = AbandonedUploads.byThisClock();
      InexactLengths unknown = new InexactLengths();
      for (String path : Globs.expand(fs, paths)) {
        Usage usage =
            Usage.of(
                fs,
                fs.stat(path),
                file -> {
                  left.look(file);
                  unknown.look(file);
                });
        if (usage.tooDeep() > 0) {
          options.say(path + ": " + usage.remark());
        }
        grid.row(
            sizes.cell(usage.bytes(), options),
            usage.files(),
            usage.directories(),
            usage.chunks(),
            path);
      }
      options.output().print(grid);
      unknown.say(options);
      left.say(options);
    }
    return 0;
  }
}
