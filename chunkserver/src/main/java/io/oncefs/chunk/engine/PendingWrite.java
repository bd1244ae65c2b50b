package io.oncefs.chunk.engine;

import io.oncefs.chunk.store.WriteUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The next group commit of a shard.
 *
 * @param cells that had something to do with it
 * @param stirred those of them that heard something since the last end of a drain
 * @param onceDurable what waits for it
 */
record PendingWrite(
    WriteUnit unit,
    List<ChunkSlot> cells,
    List<ChunkSlot> stirred,
    List<PendingEffect> onceDurable) {
  /** No more is added beyond these, so that units and their latency stay bounded. */
  private static final long BYTES_MAX = 8L << 20;

  PendingWrite() {
    this(new WriteUnit(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
  }

  /** Whether nothing is to be stored, and nothing waits for what is. */
  boolean isEmpty() {
    return unit.isEmpty() && onceDurable.isEmpty();
  }

  boolean isLarge() {
    return unit.payloadBytes() >= BYTES_MAX;
  }
}
