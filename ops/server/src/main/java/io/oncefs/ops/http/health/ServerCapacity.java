package io.oncefs.ops.http.health;

import io.oncefs.common.CopySpace;
import io.oncefs.master.policy.Placement;
import io.oncefs.protocol.ServerInfo;

/**
 * Decides whether a chunkserver can take new chunks and copies, from the disk space it last
 * reported.
 *
 * @param chunkBytes the default chunk size
 */
public record ServerCapacity(long chunkBytes) {
  private static final long MIB = 1 << 20;

  /** Whether the masters put new chunks there, as far as space goes. */
  boolean forNewChunks(ServerInfo server) {
    return lackingBytes(server) == 0;
  }

  /** Whether a chunk is copied there. */
  boolean forCopies(ServerInfo server) {
    return !isKnown(server)
        || CopySpace.allowsCopy(server.capacityBytes(), server.freeBytes(), chunkBytes);
  }

  /** What it does not take any more for want of space, and how much it wants; empty if nothing. */
  String shortage(ServerInfo server) {
    long lacking = lackingBytes(server);
    if (lacking > 0) {
      return "takes no new chunks, needs " + (lacking + MIB - 1) / MIB + " MiB more";
    }
    boolean copies =
        !isKnown(server) || CopySpace.allowsStep(server.capacityBytes(), server.freeBytes());
    return copies ? "" : "takes no copies, its disk is nearly full";
  }

  private long lackingBytes(ServerInfo server) {
    return isKnown(server) ? Placement.lackingBytes(server.freeBytes(), chunkBytes) : 0;
  }

  /** A server that has not been heard yet has told of no disk. */
  private static boolean isKnown(ServerInfo server) {
    return server.capacityBytes() > 0;
  }
}
