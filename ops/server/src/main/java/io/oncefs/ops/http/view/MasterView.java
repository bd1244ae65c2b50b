package io.oncefs.ops.http.view;

import io.oncefs.common.RefusedBatches;
import io.oncefs.master.archive.ArchiveStatus;
import io.oncefs.master.core.salvage.SalvagedFile;
import io.oncefs.master.core.transactions.TransactionSummary;
import io.oncefs.master.leader.salvage.SalvageStatus;
import io.oncefs.master.log.LogAdmin;
import io.oncefs.master.log.LogStatus;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.model.LoggedDecision;
import io.oncefs.master.model.ShortFeed;
import io.oncefs.master.service.LockSummary;
import io.oncefs.master.service.UpgradeStatus;
import io.oncefs.master.service.servers.Gateways;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.cluster.ServerInfo;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.security.User;
import io.oncefs.protocol.tier.ErasureCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The additional state that a master exposes to its admin pages. */
public interface MasterView extends NodeView {
  LogStatus log();

  /** Returns the administrative operations of the Raft log. */
  LogAdmin logAdmin();

  /** Returns the masters that the configuration has now, which may have changed since the start. */
  List<String> configuredMasters();

  /** Returns the racks of the masters that are known to have one. */
  default Map<NodeId, String> masterRacks() {
    return Map.of();
  }

  /** Returns the chunkservers as this master sees them. */
  List<ServerInfo> servers();

  /** Returns the chunk counts. Only the leader knows those of sealed chunks. */
  ChunksSummary chunks();

  /** Returns the cluster's level, as far as this master has applied the log. */
  FeatureLevel featureLevel();

  /** Returns what an upgrade leaves to the operator. */
  default UpgradeStatus upgrade() {
    return UpgradeStatus.NONE;
  }

  TransactionSummary transactions();

  /** Returns the mirrors into this cluster that are not promoted. */
  List<MirrorStatus> mirrors();

  /** Returns what needs attention in the locked trees. */
  LockSummary locks();

  /** Returns the feeds that would not let their mirrors continue after an outage. */
  default List<ShortFeed> shortFeeds() {
    return List.of();
  }

  /** Returns the tiers if this master leads, and otherwise none. */
  MasterReply.Tiers tiers();

  default ArchiveStatus archive() {
    return ArchiveStatus.NONE;
  }

  /** Returns the state of the salvage after a restore, which only the leader knows. */
  default SalvageStatus salvage() {
    return SalvageStatus.COMPLETE;
  }

  /** Returns a page of the files that the salvage has changed or made. */
  default SalvagedFile.Page salvagedFiles(long after) {
    return new SalvagedFile.Page(List.of(), 0);
  }

  /**
   * Lets the restored files grow although the salvage is incomplete. Completes with false unless
   * this master leads.
   */
  default CompletableFuture<Boolean> endSalvage() {
    return CompletableFuture.completedFuture(false);
  }

  /** Returns a page of the undecided transactions, as far as this master has applied the log. */
  MasterReply.Transactions undecidedTransactions(long startAfter);

  /** Returns the last seals and transaction decisions, newest first. */
  List<LoggedDecision> decisions();

  /** Returns the number of chunkservers that a new chunk needs by default. */
  int minimumReplicas();

  /** Returns the default chunk size. */
  long chunkBytes();

  /** Returns another master's admin HTTP address, as host:port. */
  String httpAddressOf(NodeId peer);

  /**
   * Hands a request to this master as if the caller had sent it. The reply may be wrapped in a
   * grant.
   */
  default void handle(CallContext caller, MasterRequest request, Consumer<MasterReply> answer) {
    answer.accept(new MasterReply.NotLeader(null));
  }

  /** Returns a client for other servers' admin ports that has this master's identity. */
  AdminClient adminClient();

  /** See {@link io.oncefs.master.MasterServer#retentionUserOrOwner}. */
  default @Nullable User retentionUserOrOwner(String path) {
    return null;
  }

  /** Returns the gateways that report to this master. They report to the leader. */
  default List<Gateways.Gateway> gateways() {
    return List.of();
  }

  /** Returns the batches of log agents that the gateways have refused recently. */
  default List<RefusedBatches> refusedBatches() {
    return RefusedBatches.summarize(gateways().stream().flatMap(each -> each.refused().stream()));
  }

  /** Returns the default number of replicas. */
  int replication();

  /**
   * Returns how many stripes of a code lack a fragment, or -1 if this master has not counted them.
   */
  default long degradedStripes(ErasureCode code) {
    return -1;
  }
}
