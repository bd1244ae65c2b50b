package io.oncefs.chunk.tier;

/**
 * Configures how a chunkserver uses tiers.
 *
 * @param credentialsFile the path of the file with the keys of the buckets; empty if there is none
 * @param bytesPerSecond the bandwidth limit for uploads and their verification
 * @param cacheBytes the heap for the parts of images that were read recently
 * @param blockBytes the size of the blocks in which new images are checksummed and downloaded
 */
public record TierSettings(
    String credentialsFile, long bytesPerSecond, long cacheBytes, int blockBytes) {
  public static final int BLOCK_BYTES = 2 << 20;

  /** Room for two blocks, so that a sequential reader downloads each block once. */
  public static final long CACHE_BYTES_MIN = 6 << 20;

  public static final TierSettings DEFAULT = new TierSettings("", 64 << 20, 32 << 20, BLOCK_BYTES);
}
