package io.oncefs.chunk.tier;

/**
 * Configures how a chunkserver uses tiers.
 *
 * @param credentialsFile the path of the file with the keys of the buckets; empty if there is none
 * @param bytesPerSecond the bandwidth limit for uploads and their verification
 * @param cacheBytes the heap for images: for the parts that were read recently, and for the blocks
 *     that are about to be read
 * @param blockBytes the size of the blocks in which new images are checksummed and downloaded
 */
public record TierSettings(
    String credentialsFile, long bytesPerSecond, long cacheBytes, int blockBytes) {
  public static final int BLOCK_BYTES = 2 << 20;

  /** Room for two blocks, so that a sequential reader downloads each block once. */
  public static final long CACHE_BYTES_MIN = 6 << 20;

  public static final TierSettings DEFAULT = new TierSettings("", 64 << 20, 64 << 20, BLOCK_BYTES);

  /** Returns the part of the cache for the blocks that are about to be read. */
  long prefetchBytes() {
    return Math.min(cacheBytes / 2, Math.max(0, cacheBytes - 3L * blockBytes));
  }
}
