package io.oncefs.ops.cli.file.namespace;

import io.oncefs.client.NamespaceBatch;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.PathFailures;
import io.oncefs.ops.cli.command.ShellQuote;
import io.oncefs.ops.cli.command.UriMasters;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cli.file.Globs;
import io.oncefs.ops.cli.file.list.Usage;
import io.oncefs.ops.cli.file.transfer.TemporaryUpload;
import io.oncefs.ops.text.Counted;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rm}: moves files and directories to the trash. */
@Command(
    name = "rm",
    description =
        "Moves files and directories to the trash. A non-empty directory requires -r. Deleted files"
            + " can be restored, and use disk space, until they expire or you run `oncefs trash"
            + " empty`. The temporary file of an upload is removed permanently.",
    footer = {"oncefs rm /log", "oncefs rm -f '/tmp/*.part'", "oncefs rm -r --yes /logs"})
public final class RemoveCommand implements Callable<Integer> {
  private static final int PATHS_PER_BATCH = 256;

  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Spec private CommandSpec command = CommandSpec.create();
  @Mixin private ConditionOptions condition = new ConditionOptions();

  @Option(
      names = {"-r", "-R", "--recursive"},
      description = "Remove a directory and its contents. Requires --yes or -f.")
  private boolean recursive;

  @Option(
      names = {"-f", "--force"},
      description = "Ignore paths that do not exist, and do not require --yes.")
  private boolean force;

  @Option(
      names = "--yes",
      description = "Confirm. Without this, the command only shows what it would remove.")
  private boolean yes;

  @Parameters(
      paramLabel = "PATH",
      converter = ClusterPath.class,
      arity = "1..*",
      description = "The files, directories or globs to remove.")
  private List<String> paths = List.of();

  @Override
  public Integer call() throws Exception {
    for (String typed : UriMasters.typedPaths(command)) {
      if (typed.matches("(?s).*/\\./*")) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "refusing to remove " + typed + ", which ends with '.'; name the directory itself");
      }
    }
    try (OnceFs fs = cluster.connect()) {
      List<String> all = Globs.expand(fs, paths).stream().distinct().toList();
      condition.requireOne(all);
      if (recursive && !yes && !force) {
        requireNoDirectory(fs, all);
      }
      PathFailures failures = new PathFailures();
      for (int i = 0; i < all.size(); i += PATHS_PER_BATCH) {
        List<String> some = all.subList(i, Math.min(all.size(), i + PATHS_PER_BATCH));
        failures.attempt(some.get(0), () -> remove(fs, some, failures));
      }
      failures.throwIfAny();
    }
    return 0;
  }

  private void remove(OnceFs fs, List<String> some, PathFailures failures) throws OnceFsException {
    // If no master answers this lookup, it is certain that nothing was removed.
    var _ = fs.exists("/");
    NamespaceBatch batch = fs.batch();
    Map<String, PathFailures.Step> outcomes = new LinkedHashMap<>();
    for (String path : some) {
      outcomes.put(
          path,
          condition.isGiven()
              ? () -> fs.delete(path, recursive, condition.on(fs, path))
              : batch.delete(path, recursive)::check);
    }
    batch.run();
    outcomes.forEach(
        (path, outcome) -> failures.collect(List.of(path), () -> finish(fs, path, outcome)));
  }

  private void finish(OnceFs fs, String path, PathFailures.Step outcome)
      throws IOException, CommandFailure {
    try {
      outcome.run();
      if (TemporaryUpload.isTemporary(ClusterPath.name(path))) {
        fs.emptyTrash(path);
      }
    } catch (NotFound | NotADirectory absent) {
      if (!force) {
        throw absent;
      }
    }
  }

  private void requireNoDirectory(OnceFs fs, List<String> all)
      throws OnceFsException, CommandFailure {
    PathFailures failures = new PathFailures();
    Usage usage = new Usage(file -> {}, failures);
    for (String path : all) {
      if (fs.exists(path)) {
        usage.add(fs, fs.stat(path));
      }
    }
    failures.throwIfAny();
    if (usage.directories() > 0) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "this would remove "
              + (usage.tooDeep() > 0 ? "at least " : "")
              + Counted.of(usage.files(), "file")
              + " ("
              + Counted.of(usage.bytes(), "byte")
              + ") and "
              + Counted.of(usage.directories(), "directory", "directories")
              + (usage.tooDeep() > 0 ? " (" + usage.warning() + ")" : "")
              + "; nothing was removed (a removed tree stays in the trash for a while)",
          condition.isGiven()
              ? "add --yes"
              : "oncefs rm -r --yes "
                  + paths.stream().map(ShellQuote::of).collect(Collectors.joining(" ")));
    }
  }
}
