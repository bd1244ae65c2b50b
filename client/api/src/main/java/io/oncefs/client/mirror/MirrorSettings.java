package io.oncefs.client.mirror;

import java.util.concurrent.TimeUnit;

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
 */
public record MirrorSettings(
    String source,
    String target,
    long bytesPerSecond,
    boolean failback,
    int pageSize,
    long idleSealNanos) {
  /** Creates the settings of production. */
  public MirrorSettings(String source, String target, long bytesPerSecond, boolean failback) {
    this(source, target, bytesPerSecond, failback, 200, TimeUnit.MINUTES.toNanos(10));
  }
}
