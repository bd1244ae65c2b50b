package io.oncefs.chunk.engine;

import io.oncefs.chunk.core.ChunkCore;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkReply;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Something one chunk's core hears.
 *
 * @param answer who must be told if the core cannot hear it
 * @param onlyIfHeld whether it is of no interest once the shard has let go of the chunk
 * @param lengthy whether it may bring a writer table: with as many rows as there may be, hearing it
 *     takes longer than another thread has for it
 * @param drops whether all there is of the chunk goes: it need not be readable for that
 */
record ShardEvent(
    ChunkId chunk,
    Step step,
    @Nullable Consumer<ChunkReply> answer,
    boolean onlyIfHeld,
    boolean lengthy,
    boolean drops) {
  /** One that is heard in no time. */
  static ShardEvent of(ChunkId chunk, Step step, @Nullable Consumer<ChunkReply> answer) {
    return new ShardEvent(chunk, step, answer, false, false, false);
  }

  /** By order of the master. */
  static ShardEvent drop(ChunkId chunk, Consumer<ChunkReply> answer) {
    Step drop = (core, now, effects) -> core.onDrop(answer, effects);
    return new ShardEvent(chunk, drop, answer, false, false, true);
  }

  /** A call of the core. */
  interface Step {
    void on(ChunkCore core, long now, Effects effects);
  }
}
