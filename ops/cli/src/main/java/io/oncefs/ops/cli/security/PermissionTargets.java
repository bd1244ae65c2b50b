package io.oncefs.ops.cli.security;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.PathFailures;
import io.oncefs.ops.cli.file.Globs;
import io.oncefs.ops.cli.file.TreeWalk;
import java.util.List;
import picocli.CommandLine.Option;

/** Finds the files and directories that {@code chmod} and {@code chown} change. */
final class PermissionTargets {
  @Option(
      names = {"-R", "-r", "--recursive"},
      description = "Also change everything below a directory, except snapshots.")
  private boolean recursive;

  /** Changes one file or directory. */
  interface Change {
    void apply(FileInfo entry) throws OnceFsException;
  }

  /** Applies the change to each path, and continues with the next path after a failure. */
  void forEach(OnceFs fs, List<String> paths, Change change) throws Exception {
    PathFailures failures = new PathFailures();
    for (String path : Globs.expand(fs, paths)) {
      TreeWalk.walk(
          fs,
          path,
          recursive ? Integer.MAX_VALUE : 0,
          failures,
          (each, depth) -> {
            if (depth == 0 || !each.inSnapshot()) {
              change.apply(each);
            }
          });
    }
    failures.throwIfAny();
  }
}
