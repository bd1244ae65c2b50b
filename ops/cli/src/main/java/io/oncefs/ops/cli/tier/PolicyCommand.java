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
import io.oncefs.protocol.tier.ErasureCode;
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
    description = "Moves old chunks to a tier or an erasure code, and back.")
public final class PolicyCommand {
  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description =
          "Sets the storage policy of a file, or of all files below a directory. Chunks move in the"
              + " background; `oncefs tier ls` shows the backlog.",
      footer = {
        "oncefs policy set /logs --tier archive --after 7d",
        "oncefs policy set /logs --code 6+3 --after 1h"
      })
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
              description = "A tier, or `replicated` to keep the chunks replicated.")
          @Nullable String tierName,
      @Option(
              names = "--code",
              paramLabel = "CODE",
              description =
                  "Instead of a tier, an erasure code: 3+2, 6+3 or 10+4. It needs as many"
                      + " chunkservers as its numbers add up to.")
          @Nullable String code,
      @Option(
              names = "--after",
              paramLabel = "DURATION",
              converter = Quantities.Age.class,
              description =
                  "How long after its seal a chunk moves, such as 0s, 12h or 7d. Required with a"
                      + " tier or a code.")
          @Nullable Duration after)
      throws CommandFailure, OnceFsException {
    String tier = code == null ? tierName : code;
    if (tier == null || (code != null && tierName != null)) {
      throw new CommandFailure(ExitCode.USAGE, "give either --tier or --code");
    } else if (code != null && ErasureCode.named(code) == null) {
      throw new CommandFailure(ExitCode.USAGE, "--code must be one of " + ErasureCode.names());
    } else if (tier.equals(StoragePolicy.REPLICATED.tier()) != (after == null)) {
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
