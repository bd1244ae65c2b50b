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
  private boolean known;
  private boolean retiring;
  private long sinceNanos;

  public WriterAge(long retireNanos) {
    this.retireNanos = retireNanos;
  }

  /** Notes the arrival of batch 0. */
  public void start(long nowNanos) {
    sinceNanos = nowNanos;
    known = true;
  }

  /** Starts the timer that discards the age, once the replica is sealed. */
  public void onReplicaState(ReplicaState state, Effects effects) {
    if (known && !retiring && state == ReplicaState.SEALED) {
      retiring = true;
      effects.timer(ChunkTimer.RETIRE, retireNanos);
    }
  }

  public void forget() {
    known = false;
  }

  /** Returns the age, or 0 if it is unknown. */
  public long nanos(long nowNanos) {
    return known ? nowNanos - sinceNanos : 0;
  }

  /** Whether the sealed replica must stay in memory to keep the age. */
  public boolean isRetiring() {
    return known && retiring;
  }
}
