package io.oncefs.client;

/**
 * The storage settings of a new file. A value of 0 selects the cluster's default. The values are
 * checked by {@link OnceFs#create(String, FileSettings)}.
 *
 * @param replication the number of replicas of each chunk, from 1 to 7
 * @param minimumReplicas the fewest replicas with which a chunk may be opened, from 1 to {@code
 *     replication}; appends wait while fewer chunkservers are usable
 * @param chunkBytes the size in bytes at which the file continues in a new chunk, from 64 KiB to 1
 *     GiB; no record may be larger
 */
public record FileSettings(int replication, int minimumReplicas, long chunkBytes) {
  /** Selects the cluster's default for every setting. */
  public static final FileSettings DEFAULT = new FileSettings(0, 0, 0);
}
