package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.ChunkCore;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkReply;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An event for one chunk's core.
 *
 * @param answer gets a refusal if the chunk cannot be loaded
 * @param onlyIfLoaded whether the event is obsolete once the shard has evicted the chunk
 * @param slow whether it may carry a writer table, which can take too long for an inline drain
 * @param drops whether it deletes the replica, which therefore need not be readable
 */
record ShardEvent(
    ChunkId chunk,
    Step step,
    @Nullable Consumer<ChunkReply> answer,
    boolean onlyIfLoaded,
    boolean slow,
    boolean drops) {
  /** Creates an ordinary event. */
  static ShardEvent of(ChunkId chunk, Step step, @Nullable Consumer<ChunkReply> answer) {
    return new ShardEvent(chunk, step, answer, false, false, false);
  }

  /** Creates an event that deletes a replica. */
  static ShardEvent drop(ChunkId chunk, Consumer<ChunkReply> answer) {
    Step drop = (core, now, effects) -> core.onDrop(answer, effects);
    return new ShardEvent(chunk, drop, answer, false, false, true);
  }

  /** Delivers the event to the core. */
  interface Step {
    void on(ChunkCore core, long now, Effects effects);
  }
}
