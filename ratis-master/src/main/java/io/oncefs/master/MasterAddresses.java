package io.oncefs.master;

import io.oncefs.master.log.CommandLog;
import io.oncefs.master.log.LogStatus;
import io.oncefs.master.log.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps master ids to addresses. The id of a replacement master is known only from the Raft log. An
 * id never moves to another address, so an entry never becomes stale.
 */
final class MasterAddresses {
  private final CommandLog log;
  private final Map<NodeId, String> cache = new ConcurrentHashMap<>();

  MasterAddresses(CommandLog log) {
    this.log = log;
  }

  /**
   * Returns the host:port of a master's gRPC service, or null if the log does not know that master.
   */
  @Nullable String address(NodeId master) {
    String address = cache.get(master);
    if (address == null) {
      for (LogStatus.Peer each : log.status().peers()) {
        cache.put(each.id(), MasterConfig.masterOfLog(each.address()));
      }
      address = cache.get(master);
    }
    return address;
  }
}
