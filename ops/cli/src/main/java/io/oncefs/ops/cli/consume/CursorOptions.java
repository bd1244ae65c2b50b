package io.oncefs.ops.cli.consume;

import io.oncefs.client.ConsumerOptions;
import io.oncefs.ops.cli.command.ClusterPath;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that says where the cursors of consumers are. */
final class CursorOptions {
  @Option(
      names = "--cursor-dir",
      paramLabel = "DIR",
      converter = ClusterPath.class,
      description =
          "The directory in the cluster that holds the cursor files. Default: .consumers in an"
              + " input directory, or .FILE.consumers beside an input file.")
  private @Nullable String directory;

  boolean isSet() {
    return directory != null;
  }

  ConsumerOptions options() {
    return directory == null
        ? ConsumerOptions.DEFAULT
        : ConsumerOptions.DEFAULT.cursorDirectory(directory);
  }
}
