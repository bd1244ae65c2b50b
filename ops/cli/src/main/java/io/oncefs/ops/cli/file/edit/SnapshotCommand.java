package io.oncefs.ops.cli.file.edit;

import io.oncefs.client.FileInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.RetentionInfo;
import io.oncefs.client.SnapshotInfo;
import io.oncefs.common.Printable;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cli.file.transfer.NewFile;
import io.oncefs.ops.cli.file.tree.ClusterTree;
import io.oncefs.ops.cli.file.tree.RestoredMetadata;
import io.oncefs.ops.cli.file.tree.TreeCopy;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code snapshot}: manages read-only copies of directory trees. */
@Command(
    name = "snapshot",
    subcommands = SnapshotDiffCommand.class,
    description = "Manages read-only copies of directory trees.")
public final class SnapshotCommand {
  private static final int RESTORE_THREADS = 8;

  @Command(
      name = "create",
      description =
          "Takes a snapshot of a directory. It copies no data, and is read like any other"
              + " directory.",
      footer = "oncefs snapshot create /tables /snapshots/monday")
  int create(
      @Mixin ClusterOptions cluster,
      @Parameters(
              index = "0",
              paramLabel = "DIR",
              converter = ClusterPath.class,
              description = "The directory to take a snapshot of.")
          String directory,
      @Parameters(
              index = "1",
              paramLabel = "PATH",
              converter = ClusterPath.class,
              description = "The path of the new snapshot. Its parent must exist.")
          String path)
      throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      fs.createSnapshot(directory, path);
    }
    return 0;
  }

  @Command(name = "ls", description = "Lists the snapshots, oldest first.")
  int list(@Mixin ClusterOptions cluster, @Mixin OutputOptions options)
      throws CommandFailure, OnceFsException {
    Grid grid = Grid.of("created", "complete", "source", "path");
    try (OnceFs fs = cluster.connect()) {
      for (SnapshotInfo each : fs.snapshots()) {
        grid.row(
            Instant.ofEpochMilli(each.createdMillis()).toString(),
            each.complete(),
            each.source(),
            each.path());
      }
    }
    options.output().print(grid);
    return 0;
  }

  @Command(
      name = "restore",
      description =
          "Restores a file or directory from a snapshot by cloning it, with its permissions and"
              + " properties as far as you may set them. Files that were created after the snapshot"
              + " are kept.",
      footer = "oncefs snapshot restore /snapshots/monday/orders")
  int restore(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Parameters(
              index = "0",
              paramLabel = "PATH",
              converter = ClusterPath.class,
              description = "A snapshot, or a path in one.")
          String path,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "TO",
              converter = ClusterPath.class,
              description = "Where to restore it. Default: its original path.")
          @Nullable String to,
      @Option(
              names = {"-f", "--force"},
              description =
                  "Replace files that differ, and reset the permissions and properties of what"
                      + " exists. The replaced files go to the trash.")
          boolean force)
      throws CommandFailure, IOException {
    try (OnceFs fs = cluster.connect()) {
      FileInfo source = fs.stat(path);
      if (!source.inSnapshot()) {
        throw new CommandFailure(
            ExitCode.USAGE, path + " is not in a snapshot", "oncefs snapshot ls");
      }
      boolean directory = source.directory();
      SnapshotInfo snapshot = snapshotOf(fs, path);
      String original =
          snapshot == null
              ? null
              : ClusterPath.normalize(snapshot.source() + path.substring(snapshot.path().length()));
      String target = to == null ? original : to;
      if (target == null) {
        throw new CommandFailure(
            ExitCode.USAGE,
            path
                + " is in another user's snapshot, so its original path is not known; name the"
                + " path to restore it to");
      }
      if (to == null && !directory && fs.exists(target) && fs.stat(target).directory()) {
        throw new CommandFailure(
            ExitCode.EXISTS,
            target + " is a directory now; name another path to restore the file to");
      }
      if (fs.savedProperties(path).isEmpty()) {
        options.say(
            "warning: this snapshot was taken below feature level 4, so it has no quotas,"
                + " retention or finished states to restore");
      }
      RestoredMetadata metadata =
          new RestoredMetadata(fs, force, target.equals(original), options::say);
      Map<String, String> parents = new LinkedHashMap<>();
      String top = snapshot != null && target.equals(original) ? snapshot.path() : path;
      makeParents(fs, metadata, path, target, top, parents);
      ClusterTree tree = new ClusterTree(fs, NewFile.DEFAULT, true, metadata);
      try {
        new TreeCopy(
                tree, tree, new TreeCopy.Options(true, force, false, RESTORE_THREADS), options::say)
            .run(List.of(directory ? path + "/." : path), target, options.output());
      } finally {
        for (Map.Entry<String, String> each : parents.entrySet()) {
          metadata.leaveDirectory(each.getValue(), each.getKey());
        }
      }
      warnOfRetention(fs, target, options);
    }
    return 0;
  }

  /**
   * Creates the missing directories above a target. They protect it as they do in the snapshot.
   *
   * @param top the highest directory of the snapshot that corresponds to one above the target
   * @param restored receives the source of each restored directory, the lowest first
   */
  private static void makeParents(
      OnceFs fs,
      RestoredMetadata metadata,
      String source,
      String target,
      String top,
      Map<String, String> restored)
      throws OnceFsException, CommandFailure {
    String parent = ClusterPath.parent(target);
    if (fs.exists(parent)) {
      return;
    }
    boolean inSnapshot = !source.equals(top);
    String above = inSnapshot ? ClusterPath.parent(source) : top;
    if (inSnapshot) {
      restored.put(parent, above);
    }
    makeParents(fs, metadata, above, parent, top, restored);
    if (inSnapshot) {
      fs.mkdir(parent);
      metadata.enterDirectory(above, parent, true);
    } else {
      metadata.makePrivateDirectory(parent, top);
    }
  }

  private static void warnOfRetention(OnceFs fs, String target, OutputOptions options)
      throws OnceFsException {
    Optional<RetentionInfo> applied;
    try {
      applied = fs.retention(target);
    } catch (PermissionDenied unreadable) {
      return;
    }
    applied
        .filter(found -> !found.retention().maxAge().isZero())
        .ifPresent(found ->
            options.say(
                "warning: restored data keeps its age, and the retention of "
                    + Printable.of(found.path())
                    + " drops it again if it has expired; to keep it, cp it from the snapshot"
                    + " to a path without a retention"));
  }

  /** Returns null if the user does not own the snapshot, because the masters then omit it. */
  static @Nullable SnapshotInfo snapshotOf(OnceFs fs, String path) throws OnceFsException {
    for (SnapshotInfo each : fs.snapshots()) {
      if ((path + "/").startsWith(each.path() + "/")) {
        return each;
      }
    }
    return null;
  }

  @Command(
      name = "delete",
      description = "Permanently removes a snapshot. It does not go to the trash.")
  int delete(
      @Mixin ClusterOptions cluster,
      @Parameters(paramLabel = "PATH", converter = ClusterPath.class, description = "The snapshot.")
          String path)
      throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      fs.deleteSnapshot(path);
    }
    return 0;
  }
}
