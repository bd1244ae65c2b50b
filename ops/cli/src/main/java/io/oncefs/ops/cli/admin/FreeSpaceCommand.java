package io.oncefs.ops.cli.admin;

import io.oncefs.client.CapacityInfo;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.StorageUsage;
import io.oncefs.client.Unavailable;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.Grid;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.command.SizeOptions;
import io.oncefs.ops.cli.file.ClusterOptions;
import io.oncefs.ops.cluster.ChunkInspector;
import io.oncefs.protocol.tier.TierStatus;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code df}: shows the disk space of the cluster, and what it stores. */
@Command(
    name = "df",
    description =
        "Shows the disk space, and what is stored. The space is that of the live chunkservers."
            + " Files, trash and snapshots count what you may list, before replication. Shared"
            + " chunks count for each file. An administrator also sees the size of the objects in"
            + " tiers. Trimmed bytes cannot be read, and are not freed yet. Locked bytes are a part"
            + " of the files and snapshots.",
    footer = "oncefs df -H")
public final class FreeSpaceCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions options = new OutputOptions();
  @Mixin private SizeOptions sizes = new SizeOptions();

  @Parameters(
      paramLabel = "PATH",
      converter = ClusterPath.class,
      arity = "0..1",
      description = "Any existing path or URI of the cluster.")
  private @Nullable String path;

  @Option(
      names = "--disks-only",
      description = "Do not sum the files, which takes one request for every 5,000 of them.")
  private boolean disksOnly;

  @Override
  public Integer call() throws Exception {
    CapacityInfo disks;
    Optional<StorageUsage> stored;
    Long tierBytes;
    try (OnceFs fs = cluster.connect()) {
      if (path != null) {
        var _ = fs.stat(path);
      }
      disks = fs.capacity();
      stored = disksOnly ? Optional.empty() : usage(fs);
      tierBytes = stored.isPresent() ? tierBytes(fs) : null;
    }
    long capacity = disks.capacityBytes();
    long used = capacity - disks.freeBytes();
    options
        .output()
        .print(
            Grid.of(
                    "capacityBytes",
                    "usedBytes",
                    "freeBytes",
                    "usedPercent",
                    "chunkservers",
                    "fileBytes",
                    "trashBytes",
                    "snapshotBytes",
                    "tierBytes",
                    "trimmedBytes",
                    "lockedBytes")
                .row(
                    sizes.cell(capacity, options),
                    sizes.cell(used, options),
                    sizes.cell(disks.freeBytes(), options),
                    capacity == 0 ? 0 : (long) Math.ceil(100.0 * used / capacity),
                    disks.chunkservers(),
                    cell(stored.map(StorageUsage::files)),
                    cell(stored.map(StorageUsage::trash)),
                    cell(stored.map(StorageUsage::snapshots)),
                    tierBytes == null ? null : sizes.cell(tierBytes, options),
                    stored.map(each -> sizes.cell(each.trimmedBytes(), options)).orElse(null),
                    stored.map(each -> sizes.cell(each.lockedBytes(), options)).orElse(null)));
    return 0;
  }

  private @Nullable Object cell(Optional<StorageUsage.Totals> totals) {
    return totals.map(each -> sizes.cell(each.bytes(), options)).orElse(null);
  }

  /** Returns null unless the caller is an administrator. */
  private @Nullable Long tierBytes(OnceFs fs)
      throws OnceFsException, CommandFailure, InterruptedException {
    if (!fs.whoami().role().equals("admin")) {
      return null;
    }
    try (ChunkInspector masters = cluster.inspector()) {
      return masters.tiers().tiers().stream()
          .filter(each -> !each.tier().isCode())
          .mapToLong(TierStatus::bytes)
          .sum();
    } catch (ChunkInspector.Failed failed) {
      options.say("warning: the tiers are not counted: " + failed.getMessage());
      return null;
    }
  }

  /** The disk space is shown even if the masters have no leader. */
  private Optional<StorageUsage> usage(OnceFs fs) throws OnceFsException {
    try {
      StorageUsage usage = fs.usage();
      if (!usage.files().exact() || !usage.trash().exact()) {
        options.say(
            "warning: the bytes of some open chunks are not counted, because their lengths could"
                + " not be obtained");
      }
      return Optional.of(usage);
    } catch (Unavailable unknown) {
      options.say(
          "warning: the files, trash and snapshots are not counted: " + unknown.getMessage());
      return Optional.empty();
    }
  }
}
