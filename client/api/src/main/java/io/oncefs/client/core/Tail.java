package io.oncefs.client.core;

import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.Destination;

/**
 * The open chunk at the end of a file, as a master reported it.
 *
 * @param readNanos when the master was asked. A call that began before this instant may trust a
 *     refusal from this tail's primary.
 */
public record Tail(ChunkInfo info, long readNanos) {

  public ChunkId chunk() {
    return info.description().chunk();
  }

  public Destination primary() {
    return info.description().primary().destination();
  }

  /**
   * Whether this is a later chunk than the other, or an equally or more recent report of the same
   * one.
   */
  public boolean isNewerThan(Tail other) {
    int byChunk = chunk().compareTo(other.chunk());
    return byChunk > 0 || (byChunk == 0 && readNanos >= other.readNanos);
  }
}
