package io.oncefs.ops.cli.file.list;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.LockInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.StoragePolicy;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.NumericIds;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.PathFailures;
import io.oncefs.ops.cli.command.SizeOptions;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cli.file.Globs;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stat}: shows the metadata of files and directories. */
@Command(name = "stat", description = "Shows the metadata of files and directories.")
public final class StatCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();
  @Mixin private SizeOptions sizes = new SizeOptions();

  @Option(
      names = "--id",
      paramLabel = "ID",
      converter = NumericIds.OfFile.class,
      description = "Show the file with this id, wherever it is.")
  private @Nullable Long id;

  @Parameters(
      paramLabel = "PATH",
      converter = ClusterPath.class,
      arity = "0..*",
      description = "Files, directories or globs.")
  private List<String> paths = List.of();

  @Override
  public Integer call() throws Exception {
    if ((id == null) == paths.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "give either paths or --id", "oncefs stat --help");
    }
    try (OnceFs fs = cluster.connect()) {
      if (id != null) {
        print(fs, fs.stat(id));
      }
      PathFailures.forEach(Globs.expand(fs, paths), path -> print(fs, fs.stat(path)));
    }
    return 0;
  }

  private void print(OnceFs fs, FileInfo info) throws OnceFsException, CommandFailure {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("path", info.path());
    fields.put("type", info.directory() ? "dir" : "file");
    if (!info.directory()) {
      fields.put("length", sizes.cell(info.length(), options));
      fields.put("chunks", info.chunks());
      fields.put("replication", info.replication());
    }
    fields.put("created", Instant.ofEpochMilli(info.createdMillis()).toString());
    fields.put("modified", Instant.ofEpochMilli(info.modifiedMillis()).toString());
    fields.put("id", info.id());
    if (!info.directory()) {
      fields.put("chunkBytes", sizes.cell(info.chunkBytes(), options));
      fields.put("firstOffset", sizes.cell(info.firstOffset(), options));
      fields.put("finished", info.finished());
      TierUsage usage = new TierUsage();
      usage.add(fs, info);
      usage.byTier().remove(StoragePolicy.REPLICATED.tier());
      if (!usage.byTier().isEmpty()) {
        TierUsage.Totals all =
            usage.byTier().values().stream().reduce(TierUsage.Totals.NONE, TierUsage.Totals::plus);
        fields.put("tiers", String.join(",", usage.byTier().keySet()));
        fields.put("tierBytes", sizes.cell(all.bytes(), options));
        fields.put("tierStoredBytes", sizes.cell(all.storedBytes(), options));
        fields.put("keys", all.keyNames());
      }
    }
    fields.put("inSnapshot", info.inSnapshot());
    if (cluster.credentials().connectsWithTls()) {
      FilePermissions permissions = fs.permissions(info.path());
      fields.put("owner", permissions.owner().isEmpty() ? null : permissions.owner());
      fields.put("group", permissions.group().isEmpty() ? null : permissions.group());
      fields.put("mode", String.format(Locale.ROOT, "%04o", permissions.mode()));
    }
    List<LockInfo> locks = locksOf(fs, info);
    if (!locks.isEmpty()) {
      fields.put(
          "locks",
          locks.stream()
              .map(each -> each.path() + " (" + each.describe() + ")")
              .collect(Collectors.joining("; ")));
    }
    options.output().print(fields);
  }

  private static List<LockInfo> locksOf(OnceFs fs, FileInfo info) throws OnceFsException {
    try {
      return fs.locks().protecting(info.path());
    } catch (InvalidArgument tooLong) {
      // The first release could move an entry to a path that cannot be named.
      return List.of();
    }
  }
}
