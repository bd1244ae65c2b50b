package io.oncefs.master.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.common.ClusterId;
import io.oncefs.common.Id128;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.TransactionStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForeignCommitTest {
  private final MasterCluster cluster = new MasterCluster();

  private TransactionStatus.State commitFor(ClusterId named) {
    var begin = new TransactionChange.BeginTransaction(cluster.freshRequest(), "", 0, 60_000);
    return cluster
        .ask(1, new BeginAndCommit(begin, null, List.of(), named), MasterReply.Transaction.class)
        .status()
        .state();
  }

  @Test
  void aCommitThatNamesAnotherClusterIsOnlyBegun() {
    ClusterId own =
        cluster.ask(1, new MasterRequest.Identify(), MasterReply.Identity.class).cluster();

    assertEquals(TransactionStatus.State.COMMITTED, commitFor(own));
    assertEquals(TransactionStatus.State.OPEN, commitFor(new ClusterId(new Id128(-1, -1))));
  }
}
