package io.oncefs.client.core;

import io.oncefs.common.ChunkId;
import io.oncefs.protocol.MasterRequest.SealReason;
import org.jspecify.annotations.Nullable;

/**
 * Decides what to do when a primary gives no outcome.
 *
 * <pre>
 * BUSY       retry after a pause
 * BROKEN     reconnect once; then have the chunk sealed, and keep retrying meanwhile
 * SILENT     have the chunk sealed, and keep retrying meanwhile
 * RESTARTED  have the chunk sealed
 * MOVED      look the tail up; if it is unchanged {@value #MOVED_MAX} times, have it sealed
 * NEGATIVE   look the tail up, then believe the refusal
 * </pre>
 *
 * <p>Retries continue during a seal, because the primary may recover while the masters have no
 * leader.
 */
public final class RetryPolicy {
  private static final long BACKOFF_FIRST_NANOS = 4_000_000L;
  private static final long BACKOFF_CAP_NANOS = 1_000_000_000L;
  private static final int MOVED_MAX = 3;
  private static final long NOT_BEFORE_TAIL = Long.MAX_VALUE;

  private final Backoff backoff;
  private long retryNanos = Long.MIN_VALUE;
  private int broken;
  private int moved;
  private int tailsWithoutProgress;
  private boolean pauseOnSameTail;

  /**
   * @param seed of the jitter of pauses
   */
  public RetryPolicy(long seed) {
    this.backoff = new Backoff(BACKOFF_FIRST_NANOS, BACKOFF_CAP_NANOS, seed);
  }

  /**
   * When the tail in use may be asked again; {@link Long#MAX_VALUE} while another one is awaited.
   */
  public long retryNanos() {
    return retryNanos;
  }

  /** An outcome came. */
  public void onProgress() {
    backoff.reset();
    broken = 0;
    moved = 0;
    tailsWithoutProgress = 0;
  }

  /**
   * No outcome came.
   *
   * @return the tail to ask the master for; null to go on with the one in use
   */
  public @Nullable TailRequest onTrouble(RetryCause trouble, ChunkId chunk, long nowNanos) {
    return switch (trouble) {
      case BUSY, FINAL -> {
        retryNanos = nowNanos + backoff.nextNanos();
        yield null;
      }
      case BROKEN -> {
        broken++;
        retryNanos = broken == 1 ? nowNanos : nowNanos + backoff.nextNanos();
        yield broken == 1
            ? null
            : TailRequest.dead(chunk, SealReason.PRIMARY_UNREACHABLE, nowNanos);
      }
      case SILENT -> {
        retryNanos = nowNanos + backoff.nextNanos();
        yield TailRequest.dead(chunk, SealReason.PRIMARY_UNREACHABLE, nowNanos);
      }
      case RESTARTED -> {
        awaitTail(true);
        yield TailRequest.dead(chunk, SealReason.PRIMARY_RESTARTED, nowNanos);
      }
      case MOVED -> {
        awaitTail(true);
        moved++;
        yield moved > MOVED_MAX
            ? TailRequest.dead(chunk, SealReason.PRIMARY_UNREACHABLE, nowNanos)
            : TailRequest.moved(chunk, nowNanos);
      }
      case NEGATIVE -> {
        awaitTail(false);
        yield TailRequest.fresh(nowNanos);
      }
    };
  }

  private void awaitTail(boolean pause) {
    retryNanos = NOT_BEFORE_TAIL;
    pauseOnSameTail = pause;
  }

  /** A tail came. */
  public void onTail(boolean sameChunk, long nowNanos) {
    if (!sameChunk) {
      broken = 0;
      moved = 0;
      tailsWithoutProgress++;
      // A file must not be chopped into chunks because nobody can be reached from here.
      retryNanos = tailsWithoutProgress > 2 ? nowNanos + backoff.nextNanos() : nowNanos;
    } else if (retryNanos == NOT_BEFORE_TAIL) {
      retryNanos = pauseOnSameTail ? nowNanos + backoff.nextNanos() : nowNanos;
    }
  }

  /** How long to wait before the master is asked for a tail again. */
  public long tailPauseNanos() {
    return backoff.nextNanos();
  }
}
