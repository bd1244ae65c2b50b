package io.oncefs.ops.cli.file.namespace;

import io.oncefs.client.FileCondition;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.NumericIds;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Conditions on the file that a command removes or replaces. They are checked atomically with it.
 */
final class ConditionOptions {
  @Option(
      names = "--if-id",
      paramLabel = "ID",
      converter = NumericIds.OfFile.class,
      description = "Exit with 5 unless the file that is removed or replaced has this id.")
  private @Nullable Long id;

  @Option(
      names = "--if-length",
      paramLabel = "BYTES",
      description = "Exit with 5 unless the file that is removed or replaced has this length.")
  private @Nullable Long length;

  boolean isGiven() {
    return id != null || length != null;
  }

  void requireOne(List<String> paths) throws CommandFailure {
    if (isGiven() && paths.size() > 1) {
      throw new CommandFailure(ExitCode.USAGE, "--if-id and --if-length apply to a single path");
    }
  }

  /**
   * Returns the condition for a path. Without {@code --if-id}, it is about the file that is there.
   */
  FileCondition on(OnceFs fs, String path) throws OnceFsException {
    long file = id == null ? fs.stat(path).id() : id;
    return length == null ? FileCondition.ifId(file) : FileCondition.ifIdAndLength(file, length);
  }
}
