package io.oncefs.master.service;

import static io.oncefs.master.service.World.store;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.oncefs.master.policy.RepairSummary;
import io.oncefs.protocol.AdminState;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.SealReason;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a leader says of chunks whose servers are away, or are to go. */
class AvailabilityTest {
  private final World world = new World();

  @BeforeEach
  void threeServers() {
    for (int i = 1; i <= 3; i++) {
      world.startServer(i, 1);
    }
  }

  private RepairSummary summary() {
    world.pass(3_000);
    return world.nodes.get(world.leader() - 1).status().repair();
  }

  @Test
  void anOpenChunkIsUnavailableWhileAllItsServersAreSilent() {
    world.tailAt("/f", 7);
    assertEquals(0, summary().unavailable());
    for (int i = 1; i <= 3; i++) {
      world.servers.silence(store(i));
    }
    world.pass(World.LEASE_MILLIS);
    assertEquals(1, summary().unavailable());
    world.servers.revive(store(1));
    world.startServer(1, 2);
    assertEquals(0, summary().unavailable());
  }

  private Object gauge(int master, String name) {
    return world.metrics.get(master - 1).getGauges().get("master." + name).getValue();
  }

  /** A zero would end the alarm that the last leader gave. */
  @Test
  void metricsTellWhoLeadsAndOnlyTheLeadersSpeakOfChunks() {
    summary();
    assertEquals(1L, gauge(1, "leader-ready"));
    assertEquals(1L, gauge(1, "counted"));
    assertEquals(0L, gauge(1, "chunks-unavailable"));
    assertEquals(0L, gauge(2, "leader-ready"));
    assertEquals(1L, gauge(2, "leader-known"));
    assertNull(gauge(2, "chunks-unavailable"));
    world.quorum.elect(null);
    world.pass(2_000);
    assertEquals(0L, gauge(1, "leader-ready"));
    assertEquals(0L, gauge(1, "leader-known"));
    assertNull(gauge(1, "chunks-unavailable"));
  }

  /** Nothing is amiss: what can be read is there, and only then is another server needed. */
  @Test
  void aChunkIsAvailableWhileTheServersThatAreToLeaveStillRun() {
    World.Pending sealed = world.seal(world.tailAt("/f", 7), SealReason.REQUESTED, false);
    world.runUntil(sealed::isThere);
    for (int i = 1; i <= 3; i++) {
      var leave = new MasterRequest.AssignDuty(store(i), AdminState.LEAVING, 0);
      world.ask(world.leader(), leave, MasterReply.Noted.class);
    }
    RepairSummary planned = summary();
    assertEquals(1, planned.underGoal());
    assertEquals(0, planned.lastCopy());
    assertEquals(0, planned.unavailable());
    world.servers.silence(store(1));
    world.servers.silence(store(2));
    world.pass(World.LEASE_MILLIS);
    assertEquals(1, summary().lastCopy());
    world.servers.silence(store(3));
    world.pass(World.LEASE_MILLIS);
    assertEquals(1, summary().unavailable());
  }
}
