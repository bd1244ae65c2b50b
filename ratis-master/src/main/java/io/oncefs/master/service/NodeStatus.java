package io.oncefs.master.service;

import io.oncefs.master.archive.ArchiveStatus;
import io.oncefs.master.core.Counts;
import io.oncefs.master.core.transactions.TransactionSummary;
import io.oncefs.master.leader.salvage.SalvageStatus;
import io.oncefs.master.log.LogStatus;
import io.oncefs.master.policy.RepairSummary;
import io.oncefs.master.seal.SealStatus;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.cluster.ServerInfo;
import java.util.List;

/**
 * Holds a master's view of itself and its cluster.
 *
 * @param seals the seals in progress; only a leader has any
 * @param counted whether it leads and has scanned all chunks in this term; until then {@code
 *     repair} and {@code shortTails} are zeros
 * @param repair the state of the sealed chunks; only a leader knows it
 * @param shortTails open chunks with fewer replicas than they could have; only a leader knows them
 * @param unlistedServers the chunkservers whose replicas the leader has yet to list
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
    int unlistedServers,
    TransactionSummary transactions,
    FeatureLevel featureLevel,
    MasterReply.Tiers tiers,
    MirrorSummary mirrors,
    ArchiveStatus archive,
    SalvageStatus salvage) {
  public NodeStatus {
    servers = List.copyOf(servers);
    seals = List.copyOf(seals);
  }
}
