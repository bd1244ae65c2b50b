package io.oncefs.ops.cli.file.namespace;

import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.PathFailures;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cli.file.Destination;
import io.oncefs.ops.cli.file.Operands;
import io.oncefs.ops.cli.file.tree.TreeCopy;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mv}: moves or renames files and directories. */
@Command(
    name = "mv",
    description = "Moves or renames files and directories. Open appenders continue to work.",
    footer = {"oncefs mv /log /log.old", "oncefs mv '/incoming/*.csv' /old"})
public final class MoveCommand implements Callable<Integer> {

  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private ConditionOptions condition = new ConditionOptions();

  @Option(
      names = {"-f", "--force"},
      description = "Atomically replace an existing file at the target.")
  private boolean force;

  @Parameters(
      index = "0",
      paramLabel = "FROM...",
      converter = ClusterPath.class,
      description = "The files, directories or globs to move.")
  private String first = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "TO",
      hideParamSyntax = true,
      converter = ClusterPath.AsTyped.class,
      description = "The new path, or a directory to move them into.")
  private List<String> rest = List.of();

  @Override
  public Integer call() throws Exception {
    Operands operands = Operands.of(first, rest);
    try (OnceFs fs = cluster.connect()) {
      List<String> sources = operands.expand(fs);
      condition.requireOne(sources);
      if (sources.size() == 1) {
        move(fs, sources.get(0), target(fs, sources.get(0), operands.target()));
      } else {
        TreeCopy.requireDistinctNames(sources.stream().map(ClusterPath::name).toList());
        String directory = operands.target() + "/";
        var _ = Destination.resolve(fs, directory, "");
        PathFailures.forEach(
            sources,
            from -> move(fs, from, ClusterPath.normalize(directory + ClusterPath.name(from))));
      }
    }
    return 0;
  }

  private void move(OnceFs fs, String from, String to) throws OnceFsException {

    if (condition.isGiven()) {
      fs.replace(from, to, condition.on(fs, to));
    } else if (force) {
      fs.replace(from, to);
    } else {
      fs.rename(from, to);
    }
  }

  private static String target(OnceFs fs, String from, String to)
      throws OnceFsException, CommandFailure {
    // As in a shell, "mv /old/ /new/" renames a directory if /new does not exist.
    boolean renamesDirectory = ClusterPath.namesDirectory(to) && fs.stat(from).directory();
    return Destination.resolve(
        fs, renamesDirectory ? ClusterPath.normalize(to) : to, ClusterPath.name(from));
  }
}
