package io.oncefs.client.core;

import io.oncefs.common.Backoff;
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
  private static final int QUOTA_RETRIES_MAX = 2;
  private static final long AWAITING_TAIL = Long.MAX_VALUE;

  private final Backoff backoff;
  private long retryNanos = Long.MIN_VALUE;
  private int brokenConnections;
  private int movedReplies;
  private int quotaRetries;
  private int tailsWithoutProgress;
  private boolean pauseOnSameTail;

  /**
   * @param seed seeds the jitter of the pauses
   */
  public RetryPolicy(long seed) {
    this.backoff = new Backoff(BACKOFF_FIRST_NANOS, BACKOFF_CAP_NANOS, seed);
  }

  /**
   * Returns when the current tail may be tried again, or {@link Long#MAX_VALUE} while a lookup is
   * awaited.
   */
  public long retryNanos() {
    return retryNanos;
  }

  /** Resets the policy after an outcome has arrived. */
  public void onProgress() {
    backoff.reset();
    quotaRetries = 0;
    brokenConnections = 0;
    movedReplies = 0;
    tailsWithoutProgress = 0;
  }

  /**
   * Handles an attempt that got no outcome.
   *
   * @return the tail to request from the masters, or null to keep the current one
   */
  public @Nullable TailRequest onFailure(RetryCause cause, ChunkId chunk, long nowNanos) {
    return switch (cause) {
      case BUSY, FINAL -> {
        retryNanos = nowNanos + backoff.nextNanos();
        yield null;
      }
      case BROKEN -> {
        brokenConnections++;
        retryNanos = brokenConnections == 1 ? nowNanos : nowNanos + backoff.nextNanos();
        yield brokenConnections == 1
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
        movedReplies++;
        yield movedReplies > MOVED_MAX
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
    retryNanos = AWAITING_TAIL;
    pauseOnSameTail = pause;
  }

  /** Handles the result of a tail lookup. */
  public void onTail(boolean sameChunk, long nowNanos) {
    if (!sameChunk) {
      brokenConnections = 0;
      movedReplies = 0;
      tailsWithoutProgress++;
      // Backs off, so that a client that reaches no chunkserver does not create many empty chunks.
      retryNanos = tailsWithoutProgress > 2 ? nowNanos + backoff.nextNanos() : nowNanos;
    } else if (retryNanos == AWAITING_TAIL) {
      retryNanos = pauseOnSameTail ? nowNanos + backoff.nextNanos() : nowNanos;
    }
  }

  /**
   * Decides whether to ask again for a tail that a quota refused. The masters refuse all who ask
   * while another writer's record waits that is too large, and then forget that record.
   */
  public boolean retriesQuota(Failure failure) {
    return failure.kind() == Failure.Kind.QUOTA_EXCEEDED && quotaRetries++ < QUOTA_RETRIES_MAX;
  }

  /** Returns how long to wait before the next tail lookup. */
  public long tailPauseNanos() {
    return backoff.nextNanos();
  }
}
