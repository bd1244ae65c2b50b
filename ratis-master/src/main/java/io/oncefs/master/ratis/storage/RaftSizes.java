package io.oncefs.master.ratis.storage;

import io.oncefs.common.Checks;

/**
 * Limits the memory and the files of the Raft log.
 *
 * @param commandBytesMax the size limit of one command
 * @param segmentBytes the size of a log segment; the log is purged in whole segments
 * @param cachedBytes the size of the entries that are cached for followers
 * @param pendingCommands the most commands that wait for a majority; further ones are refused as
 *     unavailable
 * @param pendingBytes the size limit of those commands together; at least 1 MiB
 */
public record RaftSizes(
    int commandBytesMax,
    long segmentBytes,
    long cachedBytes,
    int pendingCommands,
    long pendingBytes) {
  private static final int MIB = 1 << 20;

  public RaftSizes {
    Checks.argument(
        commandBytesMax > 0
            && commandBytesMax <= 16 * MIB
            && segmentBytes > 0
            && cachedBytes > 0
            && pendingCommands > 0
            && pendingBytes >= MIB,
        "invalid Raft log sizes: command %d, segment %d, cache %d, pending %d and %d bytes",
        commandBytesMax,
        segmentBytes,
        cachedBytes,
        pendingCommands,
        pendingBytes);
  }

  /**
   * Returns the defaults. The log carries only metadata, so they are small enough for three masters
   * in one process.
   */
  public static RaftSizes standard() {
    return new RaftSizes(MIB, 8L * MIB, 16L * MIB, 4_096, 32L * MIB);
  }
}
