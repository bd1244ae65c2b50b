package io.oncefs.master.service;

import io.oncefs.master.core.Counts;
import io.oncefs.master.core.transactions.TransactionSummary;
import io.oncefs.master.log.LogStatus;
import io.oncefs.master.policy.RepairSummary;
import io.oncefs.master.seal.SealStatus;
import io.oncefs.protocol.FeatureLevel;
import io.oncefs.protocol.ServerInfo;
import java.util.List;

/**
 * A master as it sees itself and its cluster.
 *
 * @param seals under way here; only a leader has any
 * @param counted whether it leads and has looked at all chunks since: before that {@code repair}
 *     and {@code shortTails} are zeros
 * @param repair how the sealed chunks stand; only a leader knows
 * @param shortTails open chunks with fewer replicas than they could have; only a leader knows
 */
public record NodeStatus(
    NodeSettings settings,
    LogStatus log,
    Counts counts,
    List<ServerInfo> servers,
    List<SealStatus> seals,
    boolean counted,
    RepairSummary repair,
    long shortTails,
    TransactionSummary transactions,
    FeatureLevel featureLevel) {
  public NodeStatus {
    servers = List.copyOf(servers);
    seals = List.copyOf(seals);
  }
}
