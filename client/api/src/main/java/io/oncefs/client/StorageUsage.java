package io.oncefs.client;

/**
 * What a cluster stores. Chunks that clones and snapshots share count for each file that has them.
 *
 * @param files what has a path and is not in a snapshot
 * @param trash what is deleted and can be restored
 * @param snapshots what is in snapshots
 * @param trimmedBytes what all those files keep on the disks although it cannot be read any more,
 *     before replication
 * @param lockedBytes the sealed bytes in locked trees, which {@code files} and {@code snapshots}
 *     include
 */
public record StorageUsage(
    Totals files, Totals trash, Totals snapshots, long trimmedBytes, long lockedBytes) {

  /**
   * The sum of some files and directories.
   *
   * @param files the number of files
   * @param directories the number of directories, without the root
   * @param bytes the readable bytes, before replication
   * @param exact false if {@code bytes} is only a lower bound, because the length of an open chunk
   *     was not obtained
   */
  public record Totals(long files, long directories, long bytes, boolean exact) {}
}
