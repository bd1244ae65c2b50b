package io.oncefs.client;

import java.util.List;

/**
 * Says where a range of a file is stored.
 *
 * @param offset the file offset of the first byte
 * @param length the number of bytes
 * @param servers the {@code host:port} of each chunkserver that has them
 */
public record ChunkLocation(long offset, long length, List<String> servers) {
  /** Copies the list. */
  public ChunkLocation {
    servers = List.copyOf(servers);
  }
}
