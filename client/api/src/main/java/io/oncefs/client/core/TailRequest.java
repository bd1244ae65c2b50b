package io.oncefs.client.core;

import io.oncefs.common.ChunkId;
import io.oncefs.protocol.MasterRequest.SealReason;
import org.jspecify.annotations.Nullable;

/**
 * Describes which tail a caller needs.
 *
 * @param sinceNanos the master must have been asked at this instant or later
 * @param failedChunk a chunk whose primary does not accept appends; null if there is none
 * @param seal why that chunk should be sealed; null if the tail only has to be looked up again
 */
public record TailRequest(
    long sinceNanos, @Nullable ChunkId failedChunk, @Nullable SealReason seal) {

  /** Accepts any tail, even one that was looked up long ago. */
  public static TailRequest any() {
    return new TailRequest(Long.MIN_VALUE, null, null);
  }

  /** Requires a tail that is looked up from now on. */
  public static TailRequest fresh(long nowNanos) {
    return new TailRequest(nowNanos, null, null);
  }

  /** Requires a new lookup, because the primary says that the chunk is no longer the tail. */
  public static TailRequest moved(ChunkId chunk, long nowNanos) {
    return new TailRequest(nowNanos, chunk, null);
  }

  /** Requires the chunk to be sealed and replaced, because its primary cannot continue. */
  public static TailRequest dead(ChunkId chunk, SealReason reason, long nowNanos) {
    return new TailRequest(nowNanos, chunk, reason);
  }

  /** Whether this tail satisfies the request. */
  public boolean isMetBy(Tail tail) {
    return tail.readNanos() >= sinceNanos && (seal == null || !tail.chunk().equals(failedChunk));
  }
}
