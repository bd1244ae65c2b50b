package io.oncefs.ops.cli.file;

import io.oncefs.client.FileSettings;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.common.Limits;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.RangeCheck;
import io.oncefs.ops.cli.config.Quantities;
import io.oncefs.ops.cli.file.transfer.NewFile;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The storage settings and attributes of the files that a command creates. */
public final class CreateOptions {
  @Option(
      names = "--replication",
      paramLabel = "N",
      description = "The number of replicas of a new file. Default: the cluster's setting.")
  private @Nullable Integer replication;

  @Option(
      names = "--chunk-size",
      paramLabel = "SIZE",
      converter = Quantities.Bytes.class,
      description = "The chunk size of a new file, from 64K to 1G. Default: the cluster's setting.")
  private @Nullable Long chunkBytes;

  @Option(names = "--attr", paramLabel = "NAME=VALUE", description = "An attribute of a new file.")
  private Map<String, String> attributes = new HashMap<>();

  /** Validates the options. */
  public NewFile newFile() throws CommandFailure {
    if (replication != null) {
      RangeCheck.check("--replication", replication, 1, Limits.REPLICATION_MAX);
    }
    if (chunkBytes != null) {
      RangeCheck.check("--chunk-size", chunkBytes, Limits.CHUNK_BYTES_MIN, Limits.CHUNK_BYTES_MAX);
    }
    return new NewFile(
        new FileSettings(
            replication == null ? 0 : replication, 0, chunkBytes == null ? 0 : chunkBytes),
        attributes,
        0);
  }

  /**
   * Creates a missing file before an appender would create it with the default settings.
   *
   * @param umask that of the local file whose content it gets
   */
  public void prepare(OnceFs fs, String path, int umask) throws OnceFsException, CommandFailure {
    newFile().withUmask(umask).prepare(fs, path);
  }
}
