package io.oncefs.flink;

import io.oncefs.client.ChunkLocation;
import java.util.List;
import org.apache.flink.core.fs.BlockLocation;

/** The hosts that store a chunk. */
final class OnceFsBlockLocation implements BlockLocation {
  private final List<String> servers;
  private final long offset;
  private final long length;

  /**
   * Clips the chunk to a range, because Flink expects the blocks to add up to what it asked for.
   */
  OnceFsBlockLocation(ChunkLocation chunk, long rangeStart, long rangeLength) {
    this.servers = chunk.servers();
    this.offset = Math.max(chunk.offset(), rangeStart);
    this.length =
        Math.min(chunk.offset() + chunk.length() - offset, rangeLength - (offset - rangeStart));
  }

  @Override
  public String[] getHosts() {
    return servers.stream()
        .map(server -> server.substring(0, server.lastIndexOf(':')))
        .distinct()
        .toArray(String[]::new);
  }

  @Override
  public long getOffset() {
    return offset;
  }

  @Override
  public long getLength() {
    return length;
  }

  @Override
  public int compareTo(BlockLocation other) {
    return Long.compare(offset, other.getOffset());
  }
}
