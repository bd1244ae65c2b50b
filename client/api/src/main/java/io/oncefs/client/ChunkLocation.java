package io.oncefs.client;

import io.oncefs.protocol.tier.Tier;
import java.util.List;

/**
 * Says where a range of a file is stored.
 *
 * @param offset the file offset of the first byte
 * @param length the number of bytes
 * @param servers the {@code host:port} of each chunkserver that has them, or that reads them from
 *     their tier
 * @param tier the {@linkplain StoragePolicy tier} that has them, or {@code "replicated"}
 */
public record ChunkLocation(long offset, long length, List<String> servers, String tier) {
  /** Creates the location of replicated bytes. */
  public ChunkLocation(long offset, long length, List<String> servers) {
    this(offset, length, servers, Tier.REPLICATED);
  }

  /** Copies the list. */
  public ChunkLocation {
    servers = List.copyOf(servers);
  }
}
