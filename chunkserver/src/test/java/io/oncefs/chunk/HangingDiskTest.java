package io.oncefs.chunk;

import static io.oncefs.chunk.TestCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ChunkId;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a disk whose writes neither complete nor fail. */
class HangingDiskTest {
  private final TestCluster cluster = new TestCluster(1, 3, 1 << 20);
  private final TestCluster.Server server = cluster.servers.get(0);
  private final List<ChunkReply> answers = new ArrayList<>();

  private void fence() {
    server.node.handle(
        CallContext.UNAUTHENTICATED,
        server.disk.storeId(),
        new ChunkRequest.Fence(new ChunkId(1)),
        answers::add);
  }

  /** The masters then treat the server as dead, and re-replicate its chunks. */
  @Test
  void heartbeatsStopWhileAWriteHangs() {
    cluster.awaitRegistered();
    server.hang();
    fence();
    cluster.run(25 * SECOND);
    assertTrue(server.node.status().heartbeatAgeMillis() < 3_000, "the disk may be slow");
    assertTrue(server.node.status().storingMillis() > 20_000);
    cluster.run(25 * SECOND);
    assertTrue(server.node.status().heartbeatAgeMillis() > 15_000);
    assertFalse(server.node.status().leaseHolds());
    assertEquals(List.of(), answers);

    server.resume();
    cluster.run(3 * SECOND);
    assertTrue(server.node.status().leaseHolds());
    assertEquals(0, server.node.status().storingMillis());
    assertEquals(1, answers.size());
  }

  @Test
  void heartbeatsContinueWithoutAPendingWrite() {
    cluster.awaitRegistered();
    server.hang();
    cluster.run(60 * SECOND);
    assertTrue(server.node.status().leaseHolds());
  }
}
