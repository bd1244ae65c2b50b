package io.oncefs.ops.cli.file;

import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mv}. */
@Command(
    name = "mv",
    mixinStandardHelpOptions = true,
    description = "Moves or renames a file or directory. Open appenders continue to work.")
public final class MoveCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = {"-f", "--force"},
      description = "Atomically replace an existing file at the target.")
  private boolean force;

  @Parameters(
      index = "0",
      paramLabel = "FROM",
      converter = ClusterPath.class,
      description = "The file or directory to move.")
  private String from = "";

  @Parameters(
      index = "1",
      paramLabel = "TO",
      description = "The new path, or a directory to move it into.")
  private String to = "";

  @Override
  public Integer call() throws Exception {
    try (OnceFs fs = cluster.connect()) {
      String target = target(fs);
      if (force) {
        fs.replace(from, target);
      } else {
        fs.rename(from, target);
      }
    }
    return 0;
  }

  private String target(OnceFs fs) throws OnceFsException, CommandFailure {
    // As in a shell, "mv /old/ /new/" renames a directory if /new does not exist.
    boolean renamesDirectory = ClusterPath.namesDirectory(to) && fs.stat(from).directory();
    return Destination.resolve(
        fs, renamesDirectory ? ClusterPath.normalize(to) : to, ClusterPath.name(from));
  }
}
