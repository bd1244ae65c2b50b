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
  private int asked;
  private final ChunkIdBound ids =
      new ChunkIdBound(
          new LeaderClient(
              host.newLoop("control"),
              (master, request, timeoutNanos, listener) -> {
                asked++;
                listener.onReply(described(((DescribeChunk) request).chunk()));
              },
              List.of("master")));

  private static MasterReply described(ChunkId chunk) {
    return new MasterReply.Chunk(
        new ChunkInfo(new ChunkDescription(chunk, new FileId(1), 0, 1, List.of(), null), null));
  }

  private boolean mayBeGiven(long id) {
    boolean may = ids.isPlausible(new ChunkId(id));
    while (scheduler.step()) {}
    return may;
  }

  /** The oldest open chunk, and with it the floor, may stay the same for years. */
  @Test
  void nobodyIsRefusedWhileIdsAreCountedUpHoweverLowTheFloorStays() {
    ids.observe(5);
    for (long id = 5; id < 10 * ChunkIdBound.AHEAD_MAX; id += 100) {
      assertTrue(mayBeGiven(id), "chunk-" + id);
    }
    assertEquals(19, asked);
  }

  @Test
  void afterALongAbsenceItIsEnoughToAskOnce() {
    assertFalse(mayBeGiven(10 * ChunkIdBound.AHEAD_MAX));
    assertTrue(mayBeGiven(10 * ChunkIdBound.AHEAD_MAX));
    assertEquals(1, asked);
  }
}
