package io.oncefs.ops.cli.chunk;

import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ReplicaLocation;

/**
 * The result of verifying one replica.
 *
 * @param detail the server's message; empty if the replica is intact
 */
record ReplicaCheck(ReplicaLocation replica, Finding finding, String detail) {
  /** The state of a replica. These names are printed. */
  enum Finding {
    WHOLE,
    /** The replica cannot be read, or fails its checksums. */
    DAMAGED,
    /** The replica is readable, but does not match the seal decision. */
    DIFFERENT,
    MISSING,
    /** The replica's server does not answer. */
    SILENT;

    /** Returns whether the replica must be replaced. */
    boolean isBad() {
      return this == DAMAGED || this == DIFFERENT || this == MISSING;
    }
  }

  boolean isIntact() {
    return finding == Finding.WHOLE;
  }

  /**
   * Interprets a server's reply.
   *
   * @param reply the reply to {@link io.oncefs.protocol.ChunkRequest.Verify}
   */
  static ReplicaCheck of(ReplicaLocation replica, ChunkReply reply) {
    if (reply instanceof ChunkReply.Done) {
      return new ReplicaCheck(replica, Finding.WHOLE, "");
    }
    if (reply instanceof Refused refused) {
      Finding finding =
          switch (refused.code()) {
            case CORRUPT -> Finding.DAMAGED;
            case DIVERGED -> Finding.DIFFERENT;
            case NOT_HERE -> Finding.MISSING;
            default -> Finding.SILENT;
          };
      return new ReplicaCheck(replica, finding, refused.message());
    }
    return new ReplicaCheck(replica, Finding.SILENT, "an answer of the wrong type");
  }
}
