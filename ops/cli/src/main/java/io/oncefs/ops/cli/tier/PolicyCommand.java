package io.oncefs.ops.cli.tier;

import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.StoragePolicy;
import io.oncefs.client.StoragePolicyInfo;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.config.Quantities;
import io.oncefs.ops.cli.file.ClusterOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code policy}: manages where the sealed chunks of files are stored. */
@Command(
    name = "policy",
    mixinStandardHelpOptions = true,
    description = "Moves the old chunks of files to a tier, and back.")
public final class PolicyCommand {
  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description =
          "Sets the storage policy of a file, or of all files below a directory. Chunks move in the"
              + " background; `oncefs tier ls` shows the backlog.",
      footer = "oncefs policy set /logs --tier archive --after 7d")
  int set(
      @Mixin ClusterOptions cluster,
      @Parameters(
              index = "0",
              paramLabel = "PATH",
              converter = ClusterPath.class,
              description = "A file or directory.")
          String path,
      @Option(
              names = "--tier",
              paramLabel = "NAME",
              required = true,
              description = "A tier, or `replicated` to keep the chunks on the chunkservers.")
          String tier,
      @Option(
              names = "--after",
              paramLabel = "DURATION",
              converter = Quantities.Age.class,
              description =
                  "How long after its seal a chunk moves, such as 0s, 12h or 7d. Required with a"
                      + " tier.")
          @Nullable Duration after)
      throws CommandFailure, OnceFsException {
    if (tier.equals(StoragePolicy.REPLICATED.tier()) != (after == null)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          after == null
              ? "give the age at which chunks move with --after; 0s moves them at once"
              : "--tier replicated takes no --after");
    }
    try (OnceFs fs = cluster.connect()) {
      fs.setStoragePolicy(
          path, after == null ? StoragePolicy.REPLICATED : new StoragePolicy(tier, after));
    }
    return 0;
  }

  @Command(
      name = "show",
      mixinStandardHelpOptions = true,
      description = "Shows the storage policy that applies to a path, and where it is set.")
  int show(
      @Mixin ClusterOptions cluster,
      @Mixin OutputOptions options,
      @Parameters(
              index = "0",
              paramLabel = "PATH",
              converter = ClusterPath.class,
              description = "A file or directory.")
          String path)
      throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      Optional<StoragePolicyInfo> found = fs.storagePolicy(path);
      StoragePolicy policy = found.map(StoragePolicyInfo::policy).orElse(StoragePolicy.REPLICATED);
      Map<String, @Nullable Object> fields = new LinkedHashMap<>();
      fields.put("path", path);
      fields.put("tier", policy.tier());
      fields.put(
          "afterMs", policy.equals(StoragePolicy.REPLICATED) ? null : policy.after().toMillis());
      fields.put("setAt", found.map(StoragePolicyInfo::path).orElse(null));
      options.output().print(fields);
    }
    return 0;
  }

  @Command(
      name = "clear",
      mixinStandardHelpOptions = true,
      description =
          "Removes the storage policy of a path, so that it inherits its parent's. Without any,"
              + " chunks move back to the chunkservers.")
  int clear(
      @Mixin ClusterOptions cluster,
      @Parameters(
              index = "0",
              paramLabel = "PATH",
              converter = ClusterPath.class,
              description = "A file or directory.")
          String path)
      throws CommandFailure, OnceFsException {
    try (OnceFs fs = cluster.connect()) {
      fs.clearStoragePolicy(path);
    }
    return 0;
  }
}
