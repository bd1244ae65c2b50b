package io.oncefs.client.mirror;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one mirror process.
 *
 * @param source the directory on the source cluster
 * @param target the directory on the target cluster
 * @param bytesPerSecond the most file content to read from the source; 0 for no limit
 * @param failback whether it may lower the sequences that transaction names had on the target
 *     before
 * @param pageSize the events or listed entries that are applied together
 * @param idleSealNanos how long a source file may be idle before its tail is sealed, so that it is
 *     no longer polled
 * @param patienceNanos how long a file may delay the changes after it, before the mirror continues
 *     without it
 */
public record MirrorSettings(
    String source,
    String target,
    long bytesPerSecond,
    boolean failback,
    int pageSize,
    long idleSealNanos,
    long patienceNanos) {
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Creates the settings of production. */
  public MirrorSettings(String source, String target, long bytesPerSecond, boolean failback) {
    this(
        source,
        target,
        bytesPerSecond,
        failback,
        200,
        TimeUnit.MINUTES.toNanos(10),
        PATIENCE_NANOS);
  }

  /** Returns these settings for the opposite direction. */
  public MirrorSettings reversed() {
    return new MirrorSettings(
        target, source, bytesPerSecond, failback, pageSize, idleSealNanos, patienceNanos);
  }

  /** Returns where the copy of a source path is, or null if the path is outside the tree. */
  public @Nullable String targetPathOf(String path) {
    if (!isWithin(path, source)) {
      return null;
    }
    String below = relative(path);
    return target.equals("/") && !below.isEmpty() ? below : target + below;
  }

  /** Returns what follows the source's directory in a path within it. */
  String relative(String path) {
    return path.equals(source) ? "" : path.substring(source.equals("/") ? 0 : source.length());
  }

  /** Returns whether one of the two directories lies within the other, by their paths. */
  boolean arePathsNested() {
    return isWithin(source, target) || isWithin(target, source);
  }

  private static boolean isWithin(String path, String directory) {
    return directory.equals("/") || (path + "/").startsWith(directory + "/");
  }
}
