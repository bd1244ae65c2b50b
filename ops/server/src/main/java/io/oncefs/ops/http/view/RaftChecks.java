package io.oncefs.ops.http.view;

import io.oncefs.master.log.LogStatus;
import io.oncefs.master.log.NodeId;
import java.util.List;

/**
 * The readiness checks of a master: its log is running, its disk has space, and there is a leader.
 */
public final class RaftChecks {
  private RaftChecks() {}

  public static List<ReadinessCheck> of(LogStatus log) {
    NodeId leader = log.leader();
    boolean hasLeader =
        leader != null && (log.role() != LogStatus.Role.LEADER || log.leaderReady());
    return List.of(
        new ReadinessCheck(
            "log", log.lifecycle() == LogStatus.Lifecycle.RUNNING, log.lifecycle().toString()),
        new ReadinessCheck("leader", hasLeader, leader == null ? "none known" : leader.value()),
        new ReadinessCheck(
            "disk",
            log.hasRoom(),
            log.hasRoom() ? "has room" : "full: free disk space for the Raft log"));
  }
}
