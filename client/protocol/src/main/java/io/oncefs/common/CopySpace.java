package io.oncefs.common;

/**
 * Decides whether a chunkserver has enough disk space for replica copies, which must leave space
 * for appends. Masters and chunkservers apply this same rule. A server therefore refuses an ordered
 * copy for lack of space only if its disk has filled since its last heartbeat.
 */
public final class CopySpace {
  /** One part in this many of the disk is never used for copies. */
  private static final long RESERVE_ONE_IN = 100;

  /** The most bytes that a copy writes in one step. */
  private static final long STEP_BYTES = Limits.MESSAGE_BYTES_MAX / 4;

  /** A copy is planned only where this many chunks of its size would fit. */
  private static final long CHUNKS_MIN = 4;

  private CopySpace() {}

  /** Whether a copy may write one more step. */
  public static boolean allowsStep(long capacityBytes, long freeBytes) {
    return free(capacityBytes, freeBytes) >= STEP_BYTES;
  }

  /** Whether a copy of this size may be planned. If so, it may also start. */
  public static boolean allowsCopy(long capacityBytes, long freeBytes, long chunkBytes) {
    long free = free(capacityBytes, freeBytes);
    return free >= STEP_BYTES && free / CHUNKS_MIN >= chunkBytes;
  }

  private static long free(long capacityBytes, long freeBytes) {
    return freeBytes - capacityBytes / RESERVE_ONE_IN;
  }
}
