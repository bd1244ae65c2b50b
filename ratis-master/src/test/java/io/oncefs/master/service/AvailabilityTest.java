package io.oncefs.master.service;

import static io.oncefs.master.service.MasterCluster.store;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.oncefs.master.policy.RepairSummary;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.cluster.AdminState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the leader counts chunks whose servers are offline or being decommissioned. */
class AvailabilityTest {
  private final MasterCluster cluster = new MasterCluster();

  @BeforeEach
  void threeServers() {
    for (int i = 1; i <= 3; i++) {
      cluster.startServer(i, 1);
    }
  }

  private RepairSummary summary() {
    cluster.advance(3_000);
    return cluster.nodes.get(cluster.leader() - 1).status().repair();
  }

  @Test
  void anOpenChunkIsUnavailableWhileAllItsServersAreSilent() {
    cluster.tailAt("/f", 7);
    assertEquals(0, summary().unavailable());
    for (int i = 1; i <= 3; i++) {
      cluster.servers.silence(store(i));
    }
    cluster.advance(MasterCluster.LEASE_MILLIS);
    assertEquals(1, summary().unavailable());
    cluster.servers.revive(store(1));
    cluster.startServer(1, 2);
    assertEquals(0, summary().unavailable());
  }

  private Object gauge(int master, String name) {
    return cluster.metrics.get(master - 1).getGauges().get("master." + name).getValue();
  }

  /** A zero from another master would clear the alert that the last leader raised. */
  @Test
  void aChunkserverCountsAsUnlistedUntilItHasListedItsReplicas() {
    for (int i = 1; i <= 3; i++) {
      cluster.servers.empty(store(i));
    }
    cluster.servers.silence(store(2));
    cluster.lead(2);
    cluster.advance(MasterCluster.LEASE_MILLIS + 5_000);
    assertEquals(1L, gauge(2, "chunkservers-unlisted"));

    cluster.servers.revive(store(2));
    cluster.advance(15_000);
    assertEquals(0L, gauge(2, "chunkservers-unlisted"));
  }

  @Test
  void onlyTheLeaderReportsChunkGauges() {
    summary();
    assertEquals(1L, gauge(1, "leader-ready"));
    assertEquals(1L, gauge(1, "counted"));
    assertEquals(0L, gauge(1, "chunks-unavailable"));
    assertEquals(0L, gauge(2, "leader-ready"));
    assertEquals(1L, gauge(2, "leader-known"));
    assertNull(gauge(2, "chunks-unavailable"));
    cluster.quorum.elect(null);
    cluster.advance(2_000);
    assertEquals(0L, gauge(1, "leader-ready"));
    assertEquals(0L, gauge(1, "leader-known"));
    assertNull(gauge(1, "chunks-unavailable"));
  }

  /** The chunk is under-replicated, but its replicas can still be read. */
  @Test
  void aChunkIsAvailableWhileItsDecommissioningServersRun() {
    MasterCluster.Pending sealed =
        cluster.seal(cluster.tailAt("/f", 7), SealReason.REQUESTED, false);
    cluster.runUntil(sealed::isDone);
    for (int i = 1; i <= 3; i++) {
      var leave = new MasterRequest.AssignDuty(store(i), AdminState.LEAVING, 0);
      cluster.ask(cluster.leader(), leave, MasterReply.Noted.class);
    }
    RepairSummary planned = summary();
    assertEquals(1, planned.underGoal());
    assertEquals(0, planned.lastCopy());
    assertEquals(0, planned.unavailable());
    cluster.servers.silence(store(1));
    cluster.servers.silence(store(2));
    cluster.advance(MasterCluster.LEASE_MILLIS);
    assertEquals(1, summary().lastCopy());
    cluster.servers.silence(store(3));
    cluster.advance(MasterCluster.LEASE_MILLIS);
    assertEquals(1, summary().unavailable());
  }
}
