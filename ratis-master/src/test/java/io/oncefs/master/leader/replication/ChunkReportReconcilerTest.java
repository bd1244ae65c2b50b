package io.oncefs.master.leader.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.master.service.FakeServers;
import io.oncefs.master.service.MasterCluster;
import io.oncefs.protocol.ChunkRequest.ListReplicas;
import org.junit.jupiter.api.Test;

class ChunkReportReconcilerTest {
  private static final int SERVERS = 20;

  private final MasterCluster cluster = new MasterCluster();

  /** No server can list its replicas, so each one is due again immediately. */
  @Test
  void listsEveryServerAlthoughOthersAreAlwaysDue() {
    for (int i = 1; i <= SERVERS; i++) {
      cluster.startServer(i, 1);
    }
    cluster.advance(2_000);
    int before = cluster.servers.received(ListReplicas.class).size();
    cluster.advance(5_000);
    assertEquals(
        SERVERS,
        cluster.servers.received(ListReplicas.class).stream()
            .skip(before)
            .map(FakeServers.Received::store)
            .distinct()
            .count());
  }
}
