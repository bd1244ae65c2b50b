package io.oncefs.ops.cli.file;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.text.Counted;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code rm}. */
@Command(
    name = "rm",
    mixinStandardHelpOptions = true,
    description =
        "Moves a file or directory to the trash. A non-empty directory requires -r. Deleted files"
            + " can be restored, and use disk space, until they expire or you run `oncefs trash"
            + " empty`.",
    footer = {"oncefs rm /log", "oncefs rm -r --yes /logs"})
public final class RemoveCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = {"-r", "--recursive"},
      description = "Remove a directory and its contents. Requires --yes.")
  private boolean recursive;

  @Option(
      names = "--yes",
      description = "Confirm. Without this, the command only shows what it would remove.")
  private boolean yes;

  @Parameters(
      paramLabel = "PATH",
      converter = ClusterPath.class,
      description = "The file or directory to remove.")
  private String path = "";

  @Override
  public Integer call() throws Exception {
    try (OnceFs fs = cluster.connect()) {
      FileInfo info = fs.stat(path);
      if (recursive && info.directory() && !yes) {
        Usage usage = Usage.of(fs, info, file -> {});
        throw new CommandFailure(
            ExitCode.USAGE,
            "this would remove "
                + (usage.tooDeep() > 0 ? "at least " : "")
                + Counted.of(usage.files(), "file")
                + " ("
                + Counted.of(usage.bytes(), "byte")
                + ") and "
                + Counted.of(usage.directories(), "directory", "directories")
                + (usage.tooDeep() > 0 ? " (" + usage.remark() + ")" : "")
                + "; nothing was removed (a removed tree stays in the trash for a while)",
            "oncefs rm -r --yes " + ShellQuote.of(path));
      }
      fs.delete(path, recursive);
    }
    return 0;
  }
}
