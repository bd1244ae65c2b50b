package io.oncefs.client;

/**
 * The usage and the quota of a directory tree.
 *
 * @param names the number of files and directories below the directory
 * @param bytes their readable bytes, with each open chunk counted at the file's chunk size.
 *     Replicas and the trash do not count. Shared chunks count for each file that has them.
 * @param maxNames the quota on names, or {@link #UNLIMITED}
 * @param maxBytes the quota on bytes, or {@link #UNLIMITED}
 */
public record QuotaInfo(long names, long bytes, long maxNames, long maxBytes) {
  /** The value of a quota that is not set. */
  public static final long UNLIMITED = Long.MAX_VALUE;
}
