package io.oncefs.ops.cli.file;

import io.oncefs.client.FileSettings;
import io.oncefs.client.OnceFs;
import io.oncefs.ops.cli.command.ClusterPath;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code touch}. */
@Command(
    name = "touch",
    mixinStandardHelpOptions = true,
    description = "Creates empty files, or updates their modification time.")
public final class TouchCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Mixin private CreateOptions creation = new CreateOptions();

  @Parameters(
      paramLabel = "PATH",
      converter = ClusterPath.class,
      arity = "1..*",
      description = "The files to create or update.")
  private List<String> paths = List.of();

  @Override
  public Integer call() throws Exception {
    FileSettings settings = creation.settings();
    try (OnceFs fs = cluster.connect()) {
      for (String path : paths) {
        if (fs.exists(path)) {
          fs.touch(path);
        } else {
          fs.create(path, settings);
        }
      }
    }
    return 0;
  }
}
