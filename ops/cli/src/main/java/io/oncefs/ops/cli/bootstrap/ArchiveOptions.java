package io.oncefs.ops.cli.bootstrap;

import io.oncefs.common.ClusterId;
import io.oncefs.common.DataDirectory;
import io.oncefs.common.HostPort;
import io.oncefs.master.MetadataRestore;
import io.oncefs.ops.archive.ArchiveConfig;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.ops.cli.command.OutputOptions;
import io.oncefs.ops.cli.config.ConfigOptions;
import io.oncefs.ops.cli.config.Section;
import io.oncefs.ops.cli.config.Settings;
import io.oncefs.ops.config.ClusterFile;
import io.oncefs.ops.config.Quorum;
import io.oncefs.ops.http.MasterPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code metadata restore} that find an archive, also when the cluster's
 * configuration file is lost.
 */
final class ArchiveOptions {
  private static final String ARCHIVE = "oncefs.master.archive";

  @Option(
      names = "--endpoint",
      paramLabel = "URL",
      description = "The archive's object store. Default: the configured one, or Amazon S3.")
  private @Nullable String endpoint;

  @Option(
      names = "--region",
      paramLabel = "REGION",
      description = "The region of the archive's bucket. Default: the configured one.")
  private @Nullable String region;

  @Option(
      names = "--masters",
      paramLabel = "HOST:PORT,...",
      description =
          "The addresses of all masters, if the configuration file is lost. The command then"
              + " writes a new file. Default: $ONCEFS_MASTERS.")
  private @Nullable String masters;

  @Option(
      names = "--cluster-id",
      paramLabel = "ID",
      description =
          "The cluster to restore, if the configuration file is lost and the key opens several"
              + " archives. The command lists them.")
  private @Nullable String clusterId;

  private Map<String, String> storeKeys() {
    Map<String, String> keys = new HashMap<>();
    if (endpoint != null) {
      keys.put(ARCHIVE + "-endpoint", endpoint);
    }
    if (region != null) {
      keys.put(ARCHIVE + "-region", region);
    }
    return keys;
  }

  private Settings settings(Path configuration) throws CommandFailure {
    Map<String, String> keys = storeKeys();
    if (masters != null) {
      keys.put("oncefs.masters", masters);
    }
    return ConfigOptions.of(
        Files.exists(configuration) ? configuration : null, Section.MASTER, keys);
  }

  /** Returns null unless {@code from} is a URL, or a directory with the cluster's archive. */
  @Nullable ArchiveSource open(String from, Path configuration, OutputOptions options)
      throws IOException, CommandFailure {
    ArchiveConfig configured = settings(configuration).daemon().archiveBeside(configuration);
    ClusterId cluster = knownCluster(configuration);
    ArchiveConfig archive;
    if (ArchiveConfig.isUrl(from)) {
      try {
        archive = configured.at(from);
      } catch (IllegalArgumentException invalid) {
        throw new CommandFailure(ExitCode.USAGE, "--from: " + invalid.getMessage(), null, invalid);
      }
    } else {
      Path directory = Path.of(from).toAbsolutePath().normalize();
      if (cluster == null) {
        cluster = ArchiveConfig.clusterOf(String.valueOf(directory.getFileName())).orElse(null);
      }
      Path root = cluster == null ? directory : ArchiveConfig.rootOf(directory, cluster);
      if (root == null || MetadataRestore.isSource(root)) {
        return null;
      }
      archive = configured.at(root.toString());
    }
    return new ArchiveSource(
        archive, cluster == null ? ArchiveSource.findCluster(archive, options) : cluster, options);
  }

  /**
   * Returns the cluster that the file or the option names. The options must not contradict the
   * file.
   */
  private @Nullable ClusterId knownCluster(Path configuration) throws IOException, CommandFailure {
    ClusterId named;
    try {
      named = clusterId == null ? null : ClusterId.parse(clusterId.strip());
    } catch (IllegalArgumentException invalid) {
      throw new CommandFailure(
          ExitCode.USAGE, "--cluster-id: " + invalid.getMessage(), null, invalid);
    }
    if (!Files.exists(configuration)) {
      return named;
    }
    Quorum quorum = ClusterFile.read(configuration);
    if ((named != null && !named.equals(quorum.cluster()))
        || (masters != null && !mastersOf(settings(configuration)).equals(quorum.masters()))) {
      throw new CommandFailure(
          ExitCode.USAGE,
          configuration
              + " belongs to the cluster "
              + quorum.cluster()
              + " with the masters "
              + quorum.masterList(),
          "leave out --cluster-id and --masters, or move that file away");
    }
    return quorum.cluster();
  }

  private static List<String> mastersOf(Settings settings) throws CommandFailure {
    try {
      return Stream.of(settings.masters().split(",", -1))
          .map(each -> HostPort.parseAdvertised(each.strip(), MasterPorts.COUNT).toString())
          .distinct()
          .toList();
    } catch (IllegalArgumentException invalid) {
      throw new CommandFailure(ExitCode.USAGE, "--masters: " + invalid.getMessage(), null, invalid);
    }
  }

  /**
   * Writes what can be known of a lost configuration file into a draft beside it, and returns the
   * draft.
   */
  Path draftConfiguration(Path configuration, ArchiveSource archive)
      throws IOException, CommandFailure {
    Settings settings = settings(configuration);
    if (settings.mastersAreDefault()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          configuration + " does not exist",
          "name the cluster's file with --config; if it is lost, list the masters with --masters");
    }
    Map<String, String> keys = storeKeys();
    if (settings.daemon().archive().location().isEmpty()) {
      keys.put(ARCHIVE, archive.store().location());
    }
    Path draft = configuration.resolveSibling("draft-" + configuration.getFileName());
    DataDirectory.create(Objects.requireNonNull(draft.getParent()));
    ClusterFile.write(
        draft, new Quorum(archive.cluster(), mastersOf(settings)), "metadata restore", keys);
    return draft;
  }
}
