package io.oncefs.protocol.file;

/**
 * The storage settings of a file. A value of 0 selects the cluster's default.
 *
 * @param replication the number of replicas of each chunk
 * @param minimumReplicas the fewest replicas with which a tail is opened
 * @param chunkBytes the size at which the file continues in a new chunk
 */
public record FileOptions(int replication, int minimumReplicas, long chunkBytes) {
  /** Selects the cluster's default for every setting. */
  public static final FileOptions DEFAULT = new FileOptions(0, 0, 0);
}
