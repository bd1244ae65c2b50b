package io.oncefs.ops.daemon;

import io.oncefs.common.DescriptorBudget;
import io.oncefs.ops.config.DaemonSettings;
import io.oncefs.wire.Network;

/** Divides the network threads and the file descriptors of a process among the servers in it. */
public final class ProcessShares {
  private ProcessShares() {}

  /**
   * Must be called before any server starts.
   *
   * @param servers 1 for a master, and the number of disks for a chunkserver
   */
  public static void divide(DaemonSettings settings, int servers) {
    Network.useServerThreads(Math.max(1, settings.networkThreads() / servers));
    DescriptorBudget.divideAmong(servers);
  }
}
