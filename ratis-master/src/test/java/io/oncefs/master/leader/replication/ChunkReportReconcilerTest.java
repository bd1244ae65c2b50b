package io.oncefs.master.leader.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.StoreId;
import io.oncefs.master.service.FakeServers;
import io.oncefs.master.service.MasterCluster;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.ListReplicas;
import io.oncefs.protocol.MasterRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void verifiesAReplicaOnlyOnceItHasVanished(boolean digests) {
    for (int i = 1; i <= 3; i++) {
      cluster.startServer(i, 1);
    }
    StoreId store = MasterCluster.store(1);
    if (!digests) {
      cluster.servers.withoutDigests.add(store);
    }
    ChunkInfo tail = cluster.tailAt("/f", 4);
    cluster.runUntil(cluster.seal(tail, MasterRequest.SealReason.REQUESTED, false)::isDone);
    cluster.servers.hold(store, tail.description().chunk(), 4);
    cluster.advance(70_000);
    assertEquals(List.of(), cluster.servers.received(ChunkRequest.Verify.class));
    assertTrue(
        cluster.servers.received(ListReplicas.class).stream()
            .allMatch(each -> ((ListReplicas) each.request()).digests()),
        "nothing differs, so no range is listed");

    cluster.servers.empty(store);
    cluster.advance(70_000);
    assertEquals(
        Set.of(store),
        cluster.servers.received(ChunkRequest.Verify.class).stream()
            .map(FakeServers.Received::store)
            .collect(Collectors.toSet()));
  }
}
