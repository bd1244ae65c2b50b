package io.oncefs.chunk.core.replica;

import io.oncefs.chunk.core.effect.ChunkTimer;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.protocol.ChunkReply.ReplicaState;

/**
 * Tracks how long ago a non-primary replica received batch 0. Writers without a record in the chunk
 * have been idle for that much longer. It is kept in memory, until shortly after the seal.
 */
public final class WriterAge {
  private final long retireNanos;
  private boolean holds;
  private boolean retiring;
  private long sinceNanos;

  public WriterAge(long retireNanos) {
    this.retireNanos = retireNanos;
  }

  /** Batch 0 has come. */
  public void begins(long nowNanos) {
    sinceNanos = nowNanos;
    holds = true;
  }

  /** Begins to forget it once the replica is sealed. */
  public void follow(ReplicaState state, Effects effects) {
    if (holds && !retiring && state == ReplicaState.SEALED) {
      retiring = true;
      effects.timer(ChunkTimer.RETIRE, retireNanos);
    }
  }

  public void forget() {
    holds = false;
  }

  /** 0 if that is not known. */
  public long nanos(long nowNanos) {
    return holds ? nowNanos - sinceNanos : 0;
  }

  /** Whether a sealed replica is kept at hand for this. */
  public boolean isRetiring() {
    return holds && retiring;
  }
}
