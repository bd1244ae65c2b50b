package io.oncefs.ops.http.view;

import io.oncefs.master.core.transactions.TransactionSummary;
import io.oncefs.master.log.LogAdmin;
import io.oncefs.master.log.LogStatus;
import io.oncefs.master.log.NodeId;
import io.oncefs.master.model.LoggedDecision;
import io.oncefs.ops.http.AdminClient;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.FeatureLevel;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.ServerInfo;
import java.util.List;
import java.util.function.Consumer;

/** What a master shows on top. */
public interface MasterView extends NodeView {
  LogStatus log();

  /** What can be changed about the log. */
  LogAdmin logAdmin();

  /** How many masters the configuration names. */
  int mastersConfigured();

  /** The chunkservers as this master sees them. */
  List<ServerInfo> servers();

  /** How the chunks stand; only the leader knows of the sealed ones. */
  ChunksSummary chunks();

  /** The cluster's level, as far as this master has applied the log. */
  FeatureLevel featureLevel();

  TransactionSummary transactions();

  /** Returns a page of the undecided transactions, as far as this master has applied the log. */
  MasterReply.Transactions undecidedTransactions(long startAfter);

  /** Returns the last seals and transaction decisions, newest first. */
  List<LoggedDecision> decisions();

  /** Chunkservers a new tail needs by default. */
  int minimumReplicas();

  /** Size of the chunks of files that are made without a size of their own. */
  long chunkBytes();

  /** host:port of another master's admin HTTP. */
  String httpAddressOf(NodeId peer);

  /** Hands a request to this master as if the caller had sent it. */
  default void handle(CallContext caller, MasterRequest request, Consumer<MasterReply> answer) {
    answer.accept(new MasterReply.NotLeader(null));
  }

  /** Returns a client for other servers' admin ports that has this master's identity. */
  default AdminClient adminClient() {
    return new AdminClient();
  }
}
