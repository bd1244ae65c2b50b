package io.oncefs.client;

import java.util.List;

/**
 * Says where a range of a file is stored.
 *
 * @param offset the file offset of the first byte
 * @param length the number of bytes
 * @param servers the {@code host:port} of each chunkserver that has them, or that reads them from
 *     their tier
 * @param tier the {@linkplain StoragePolicy tier} that has them, or {@code "replicated"}
 * @param storedBytes what one copy of them takes, after any compression. For a part of a chunk, it
 *     is an estimate.
 * @param key the name of the key that encrypts them in their tier, or an empty string
 * @param appendedMillis when the last of them was stored, in milliseconds since the epoch; 0 if
 *     their chunk is open, or its time is unknown
 */
public record ChunkLocation(
    long offset,
    long length,
    List<String> servers,
    String tier,
    long storedBytes,
    String key,
    long appendedMillis) {

  /** Copies the list. */
  public ChunkLocation {
    servers = List.copyOf(servers);
  }
}
