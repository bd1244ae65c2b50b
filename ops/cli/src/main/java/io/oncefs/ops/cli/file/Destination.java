package io.oncefs.ops.cli.file;

import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.ShellQuote;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the target of {@code put} and {@code mv}, which may be a directory as for {@code cp}.
 */
public final class Destination {
  private Destination() {}

  /**
   * Returns the path that the source gets.
   *
   * @param name the name of the source; null if it has none
   */
  public static String resolve(OnceFs fs, String typed, @Nullable String name)
      throws OnceFsException, CommandFailure {
    String path = ClusterPath.normalize(typed);
    boolean directory;
    try {
      directory = fs.stat(path).directory();
    } catch (NotFound absent) {
      if (ClusterPath.namesDirectory(typed)) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "no such directory: " + path,
            "oncefs mkdir " + ShellQuote.of(path),
            absent);
      }
      return path;
    }
    if (!directory) {
      if (ClusterPath.namesDirectory(typed)) {
        throw new CommandFailure(ExitCode.USAGE, path + " is not a directory");
      }
      return path;
    }
    if (name == null) {
      throw new CommandFailure(
          ExitCode.USAGE, path + " is a directory; standard input needs a file name");
    }
    return ClusterPath.normalize(path + "/" + name);
  }
}
