package io.oncefs.ops.cli.file.copy;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.RangeCheck;
import io.oncefs.ops.cli.file.tree.TreeCopy;
import picocli.CommandLine.Option;

/** The options of a command that can copy directory trees. */
final class TreeOptions {
  @Option(
      names = {"-r", "-R", "--recursive"},
      description =
          "Copy directories with their contents. Repeating the command copies only what is"
              + " missing.")
  private boolean recursive;

  @Option(
      names = {"-j", "--threads"},
      paramLabel = "N",
      description = "How many files to copy at a time. Default: ${DEFAULT-VALUE}.")
  private int threads = 8;

  boolean recursive() {
    return recursive;
  }

  /** Validates the options. */
  TreeCopy.Options with(boolean force) throws CommandFailure {
    RangeCheck.check("--threads", threads, 1, TreeCopy.THREADS_MAX);
    return new TreeCopy.Options(recursive, force, threads);
  }
}
