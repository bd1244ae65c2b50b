package io.oncefs.chunk.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.DescribeChunk;
import io.oncefs.runtime.sim.FailOnFault;
import io.oncefs.runtime.sim.SimHost;
import io.oncefs.runtime.sim.SimScheduler;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChunkIdBoundTest {
  private final SimScheduler scheduler = new SimScheduler(1);
  private final SimHost host = new SimHost(scheduler, new FailOnFault());
  private int masterCalls;
  private final ChunkIdBound bound =
      new ChunkIdBound(
          new LeaderClient(
              host.newLoop("control"),
              (master, request, timeoutNanos, listener) -> {
                masterCalls++;
                listener.onReply(described(((DescribeChunk) request).chunk()));
              },
              List.of("master")));

  private static MasterReply described(ChunkId chunk) {
    return new MasterReply.Chunk(
        new ChunkInfo(new ChunkDescription(chunk, new FileId(1), 0, 1, List.of(), null), null));
  }

  private boolean isPlausible(long id) {
    boolean plausible = bound.isPlausible(new ChunkId(id));
    while (scheduler.step()) {}
    return plausible;
  }

  /** The oldest open chunk, and therefore the floor, may stay the same for years. */
  @Test
  void acceptsSteadilyRisingIdsWhileTheFloorStaysLow() {
    bound.observe(5);
    for (long id = 5; id < 10 * ChunkIdBound.AHEAD_MAX; id += 100) {
      assertTrue(isPlausible(id), "chunk-" + id);
    }
    assertEquals(19, masterCalls);
  }

  @Test
  void oneMasterCallCatchesUpAfterALargeJump() {
    assertFalse(isPlausible(10 * ChunkIdBound.AHEAD_MAX));
    assertTrue(isPlausible(10 * ChunkIdBound.AHEAD_MAX));
    assertEquals(1, masterCalls);
  }
}
