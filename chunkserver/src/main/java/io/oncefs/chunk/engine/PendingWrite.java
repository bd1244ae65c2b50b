package io.oncefs.chunk.engine;

import io.oncefs.chunk.store.WriteUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The next group commit of a shard.
 *
 * @param slots the chunks that take part in it
 * @param dirtySlots those of them that have had an event since the last drain ended
 * @param onceDurable the effects that wait for it
 */
record PendingWrite(
    WriteUnit unit,
    List<ChunkSlot> slots,
    List<ChunkSlot> dirtySlots,
    List<PendingEffect> onceDurable) {
  /** Limits a unit's size, and so its latency. */
  private static final long BYTES_MAX = 8L << 20;

  PendingWrite() {
    this(new WriteUnit(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
  }

  /** Whether there are no changes to store and no effects waiting. */
  boolean isEmpty() {
    return unit.isEmpty() && onceDurable.isEmpty();
  }

  boolean isLarge() {
    return unit.payloadBytes() >= BYTES_MAX;
  }
}
