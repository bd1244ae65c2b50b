package io.oncefs.common;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Divides a server's file descriptors among their uses, so that no use can starve another.
 *
 * <p>The store's files and admin HTTP get their shares first. Half of the rest is for clients and a
 * sixth each for the second port (bulk data or Raft), for connections from other servers, and for
 * connections to them. The last share is not enforced: the size of the cluster bounds it.
 *
 * @param spare descriptors that are left beside those that every server holds
 */
public record DescriptorBudget(int spare) {
  /** Jars, logs, listening sockets, the journal, and files that are being written. */
  private static final int FIXED = 88;

  /** Ratis starts two event loops for each processor, and each has three descriptors. */
  private static final int PER_PROCESSOR = 6;

  private static final int SPARE_MIN = 48;

  /** Also the limit where the platform reports none. */
  private static final int LIMIT_MAX = 1 << 20;

  private static volatile int servers = 1;

  /** Declares that this many servers, such as the disks of a chunkserver, share this process. */
  public static void divideAmong(int count) {
    servers = count;
  }

  /** The budget of one server under this process's limit, which {@code ulimit -n} sets. */
  public static DescriptorBudget ofProcess() {
    return of(processLimit() / servers, Runtime.getRuntime().availableProcessors());
  }

  /** The number of files that this process may open. */
  public static long processLimit() {
    long limit =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : 0;
    return limit > 0 ? Math.min(limit, LIMIT_MAX) : LIMIT_MAX;
  }

  static DescriptorBudget of(long limit, int processors) {
    int spare = (int) Math.min(limit, LIMIT_MAX) - FIXED - PER_PROCESSOR * processors;
    return new DescriptorBudget(Math.max(SPARE_MIN, spare));
  }

  /** Table files that RocksDB keeps open. It raises a smaller number to 20. */
  public int tableFiles() {
    return Math.min(1_000, spare / 8);
  }

  /** Chunk files that are kept open for the next read. */
  public int cachedFiles() {
    return Math.min(256, spare / 16);
  }

  /** Chunk files that are being sent to readers. */
  public int sentFiles() {
    return Math.min(1_024, spare / 16);
  }

  /** Connections to admin HTTP. */
  public int httpConnections() {
    return Math.max(8, Math.min(128, spare / 16));
  }

  /** Connections of clients to the gRPC port. */
  public int clientConnections() {
    return connections() / 2;
  }

  /** All connections to the gRPC port, of clients and of other servers. */
  public int grpcConnections() {
    return clientConnections() + connections() / 6;
  }

  /** Connections to a chunkserver's bulk port. */
  public int bulkConnections() {
    return connections() / 6;
  }

  /** Connections to a master's Raft port; at least two from each master of the largest quorum. */
  public int raftConnections() {
    return Math.max(18, connections() / 6);
  }

  private int connections() {
    return spare - tableFiles() - cachedFiles() - sentFiles() - httpConnections();
  }
}
