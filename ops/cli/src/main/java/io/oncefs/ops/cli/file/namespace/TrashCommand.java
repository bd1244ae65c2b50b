package io.oncefs.ops.cli.file.namespace;

import io.oncefs.client.DeletedInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.text.Counted;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code trash}: what was deleted and still takes space. */
@Command(
    name = "trash",
    mixinStandardHelpOptions = true,
    description = "Frees the space that deleted files use.")
public final class TrashCommand {
  @Command(
      name = "empty",
      mixinStandardHelpOptions = true,
      description =
          "Permanently removes deleted files and frees their space. To see what is in the trash,"
              + " run `oncefs undelete --list`.")
  int empty(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Parameters(
              index = "0",
              arity = "0..1",
              paramLabel = "PATH",
              converter = ClusterPath.class,
              defaultValue = "/",
              description = "Remove only what was deleted at or below this path.")
          String path,
      @Option(
              names = "--yes",
              description = "Confirm. Without this, the command only shows what it would remove.")
          boolean yes)
      throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      if (!yes) {
        showWhatWouldGo(fs, path);
      }
      long gone = yes ? fs.emptyTrash(path) : 0;
      options.say(
          gone == 0
              ? "the trash holds nothing that was deleted at or below " + path
              : Counted.of(gone, "deletion")
                  + " permanently removed; the space will be freed soon");
    }
    return ExitCode.OK.number();
  }

  /** Returns only if there is nothing. */
  private static void showWhatWouldGo(OnceFs fs, String path)
      throws CommandFailure, OnceFsException {
    Deleted there = new Deleted();
    fs.forEachDeleted(path, there);
    if (there.files + there.directories > 0) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "this would permanently remove "
              + Counted.of(there.files, "deleted file")
              + " ("
              + Counted.of(there.bytes, "byte")
              + ") and "
              + Counted.of(there.directories, "deleted directory", "deleted directories")
              + ", including all contents; nothing was done",
          path.equals("/")
              ? "oncefs trash empty --yes"
              : "oncefs trash empty --yes " + ShellQuote.of(path));
    }
  }

  /** Counts what was deleted. */
  private static final class Deleted implements Consumer<DeletedInfo> {
    private long files;
    private long directories;
    private long bytes;

    @Override
    public void accept(DeletedInfo each) {
      if (each.directory()) {
        directories++;
      } else {
        files++;
      }
      bytes += each.length();
    }
  }
}
