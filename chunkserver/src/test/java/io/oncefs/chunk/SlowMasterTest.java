package io.oncefs.chunk;

import static io.oncefs.chunk.TestCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SlowMasterTest {

  private final TestCluster cluster = new TestCluster(1, 3, 1 << 20);

  @Test
  void lateAnswersToHeartbeatsKeepTheLease() {
    cluster.awaitRegistered();
    cluster.master.heartbeatNanos = 5 * SECOND / 2;
    cluster.run(60 * SECOND);
    assertTrue(cluster.servers.get(0).node.status().leaseHolds());
  }
}
