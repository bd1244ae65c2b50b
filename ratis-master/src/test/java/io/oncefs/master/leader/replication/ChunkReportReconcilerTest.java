package io.oncefs.master.leader.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.oncefs.master.service.FakeServers;
import io.oncefs.master.service.World;
import io.oncefs.protocol.ChunkRequest.ListReplicas;
import org.junit.jupiter.api.Test;

class ChunkReportReconcilerTest {
  private static final int SERVERS = 20;

  private final World world = new World();

  /** None of them can say what it holds, so each is due again at once. */
  @Test
  void everyServerHasItsTurnThoughOthersAreAlwaysDue() {
    for (int i = 1; i <= SERVERS; i++) {
      world.startServer(i, 1);
    }
    world.pass(2_000);
    int before = world.servers.asked(ListReplicas.class).size();
    world.pass(5_000);
    assertEquals(
        SERVERS,
        world.servers.asked(ListReplicas.class).stream()
            .skip(before)
            .map(FakeServers.Asked::store)
            .distinct()
            .count());
  }
}
