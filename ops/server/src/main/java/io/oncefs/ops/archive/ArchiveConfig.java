package io.oncefs.ops.archive;

import com.typesafe.config.Config;
import io.oncefs.common.Checks;
import io.oncefs.common.ClusterId;
import io.oncefs.master.archive.ArchiveSettings;
import io.oncefs.master.archive.ArchiveStore;
import io.oncefs.ops.keys.KeyFile;
import io.oncefs.ops.keys.KeySettings;
import io.oncefs.protocol.tier.Tier;
import io.oncefs.runtime.real.SystemEntropy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Holds the keys {@code oncefs.master.archive*}.
 *
 * @param location an absolute directory or an {@code s3://} URL; empty if there is no archive
 */
public record ArchiveConfig(
    String location,
    String endpoint,
    String region,
    String credentialsFile,
    String keyFile,
    long intervalMillis) {
  /** The name of the key in the key file, and of the section in the credentials file. */
  static final String KEY = "archive";

  private static final String CLUSTER_PREFIX = "archive-";
  private static final Pattern URL = Pattern.compile("(?i)s3://([^/]*)/?(.*)");

  /**
   * Reads {@code oncefs.master}.
   *
   * @param configFile the file beside which the credentials and the key are by default
   */
  public static ArchiveConfig of(Config master, Optional<Path> configFile) {
    return new ArchiveConfig(
        master.getString("archive"),
        master.getString("archive-endpoint"),
        master.getString("archive-region"),
        KeySettings.orBeside(
            master.getString("archive-credentials"), configFile, "archive-credentials"),
        KeySettings.orBeside(master.getString("archive-key-file"), configFile, "archive-key"),
        master.getDuration("archive-interval").toMillis());
  }

  public static boolean isUrl(String location) {
    return URL.matcher(location).matches();
  }

  /** Refuses an invalid location without repeating it, because it may hold a password. */
  public static String checkLocation(String location) {
    if (isUrl(location)) {
      bucket(location, "", "region");
    } else {
      Checks.argument(
          location.isEmpty() || Path.of(location).isAbsolute(),
          "expected an absolute directory or s3://BUCKET/PREFIX");
    }
    return location;
  }

  public static String checkEndpoint(String endpoint) {
    return bucket("s3://bucket", endpoint, "region").endpoint();
  }

  public static String checkRegion(String region) {
    return bucket("s3://bucket", "", region).region();
  }

  private static Tier bucket(String url, String endpoint, String region) {
    Matcher parts = URL.matcher(url);
    Checks.argument(parts.matches(), "expected s3://BUCKET/PREFIX");
    String prefix = parts.group(2);
    Tier bucket =
        new Tier(
            KEY,
            endpoint.replaceFirst("/$", ""),
            region,
            parts.group(1),
            prefix.isEmpty() || prefix.endsWith("/") ? prefix : prefix + "/",
            1);
    String problem = bucket.problem();
    Checks.argument(problem == null, "%s", String.valueOf(problem));
    return bucket;
  }

  /**
   * Returns the location of a cluster's archive in a local directory, or null if there is none.
   *
   * @param directory that location, or the cluster's own directory in it
   */
  public static @Nullable Path rootOf(Path directory, ClusterId cluster) {
    Path root = directory.endsWith(prefixOf(cluster)) ? directory.getParent() : directory;
    return root != null && Files.isDirectory(root.resolve(prefixOf(cluster))) ? root : null;
  }

  /** Tiers keep their objects below the cluster's id, so both can share a bucket and a prefix. */
  private static String prefixOf(ClusterId cluster) {
    return CLUSTER_PREFIX + cluster + "/";
  }

  /** Returns these settings with another location. */
  public ArchiveConfig at(String other) {
    return new ArchiveConfig(
        checkLocation(other), endpoint, region, credentialsFile, keyFile, intervalMillis);
  }

  /** Returns the archive of a cluster, which the caller must close. It contacts nothing yet. */
  public ArchiveStore open(ClusterId cluster) {
    return new EncryptedArchive(below(prefixOf(cluster)), keys(), cluster);
  }

  /**
   * Like {@link #open}, but the archive downloads in parallel, and retries for minutes.
   *
   * @param progress receives a message every few seconds, on any thread
   */
  public ArchiveStore openForRestore(ClusterId cluster, Consumer<String> progress) {
    return new EncryptedArchive(
        ArchiveDownloads.of(below(prefixOf(cluster)), progress), keys(), cluster);
  }

  /** Returns the clusters that have an archive at this location. */
  public List<ClusterId> clusters(Consumer<String> progress) throws IOException {
    List<ClusterId> clusters = new ArrayList<>();
    try (ArchiveStore root = ArchiveDownloads.of(below(""), progress)) {
      String after = CLUSTER_PREFIX;
      for (List<String> page = root.list("", after);
          !page.isEmpty() && page.get(0).startsWith(CLUSTER_PREFIX);
          page = root.list("", after)) {
        String directory = page.get(0).replaceFirst("(?s)/.*", "");
        clusterOf(directory).filter(each -> !clusters.contains(each)).ifPresent(clusters::add);
        // In a bucket, this passes over the other objects of the same directory.
        after = page.get(0).contains("/") ? directory + (char) ('/' + 1) : directory;
      }
    }
    return clusters;
  }

  /** Returns the cluster whose own directory in an archive has this name. */
  public static Optional<ClusterId> clusterOf(String name) {
    return name.matches(CLUSTER_PREFIX + "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
        ? Optional.of(ClusterId.parse(name.substring(CLUSTER_PREFIX.length())))
        : Optional.empty();
  }

  private ArchiveStore below(String prefix) {
    return isUrl(location)
        ? new BucketArchive(bucket(location, endpoint, region), prefix, credentialsFile)
        : new DirectoryArchive(Path.of(location), prefix);
  }

  /**
   * Returns the settings of a master, or null if there is no archive. The caller must close their
   * store.
   */
  public @Nullable ArchiveSettings forMaster(ClusterId cluster) {
    return location.isEmpty() ? null : ArchiveSettings.of(open(cluster), intervalMillis);
  }

  /** Adds a version to the key, creating its file if necessary, and returns its number. */
  public int addKeyVersion() throws IOException {
    keys().addVersion(KEY);
    return keyVersion();
  }

  /** Returns the newest version of the key, or 0 if there is none. */
  public int keyVersion() throws IOException {
    return keys().newest(KEY);
  }

  private KeyFile keys() {
    return new KeyFile(keyFile, new SystemEntropy());
  }
}
