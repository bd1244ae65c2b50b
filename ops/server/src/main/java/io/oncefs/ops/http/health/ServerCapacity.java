package io.oncefs.ops.http.health;

import io.oncefs.common.CopySpace;
import io.oncefs.master.policy.Placement;
import io.oncefs.protocol.cluster.ServerInfo;

/**
 * Decides whether a chunkserver can take new chunks and copies, from the disk space it last
 * reported.
 *
 * @param chunkBytes the default chunk size
 */
public record ServerCapacity(long chunkBytes) {
  private static final long MIB = 1 << 20;

  /** Returns whether the server has enough space for new chunks. */
  boolean hasSpaceForNewChunks(ServerInfo server) {
    return lackingBytes(server) == 0;
  }

  /** Returns whether the server has enough space for a copy of a chunk. */
  boolean hasSpaceForCopies(ServerInfo server) {
    return !isKnown(server)
        || CopySpace.allowsCopy(server.capacityBytes(), server.freeBytes(), chunkBytes);
  }

  /** Describes what the server refuses for lack of space, or returns an empty string. */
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

  /** A server reports its capacity with its first heartbeat. */
  private static boolean isKnown(ServerInfo server) {
    return server.capacityBytes() > 0;
  }
}
