package io.oncefs.ops.cli.file.copy;

import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.RangeCheck;
import io.oncefs.ops.cli.file.tree.TreeCopy;
import picocli.CommandLine.Option;

/** The options of a command that can copy directory trees. */
final class TreeOptions {
  @Option(
      names = {"-r", "-R", "--recursive"},
      description =
          "Copy directories with their contents. With -T, repeating the command always copies only"
              + " what is missing.")
  private boolean recursive;

  @Option(
      names = {"-T", "--no-target-directory"},
      description =
          "With -r, make the target itself the copy, even if it is an existing directory.")
  private boolean exactTarget;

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
    if (exactTarget && !recursive) {
      throw new CommandFailure(ExitCode.USAGE, "--no-target-directory requires -r");
    }
    RangeCheck.check("--threads", threads, 1, TreeCopy.THREADS_MAX);
    return new TreeCopy.Options(recursive, force, exactTarget, threads);
  }
}
