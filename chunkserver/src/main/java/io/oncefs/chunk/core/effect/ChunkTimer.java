package io.oncefs.chunk.core.effect;

/** The timers of one chunk. A timer that fires late or twice does no harm. */
public enum ChunkTimer {
  /** Announces a commit that no prepare has carried. */
  COMMIT_NOTICE,
  /** Checks for overdue votes. */
  VOTE_CHECK,
  /** Checks whether batch 0 was committed in time. */
  START,
  /** Tells deferred requests to retry. */
  DEFERRED_TIMEOUT,
  /** Checks the memory budget for writer tables. */
  TABLE_MEMORY,
  /** Asks for the writer table again. */
  FETCH_TABLE,
  /** Sends batch 0 again to the replicas that refused it. */
  RESEND_FIRST_BATCH,
  /** Stops holding requests for a seal. */
  SEAL_TIMEOUT,
  /** Discards the primary of a sealed chunk. */
  RETIRE,
  /** Ends the wait for the master's description of an unknown chunk. */
  LOOKUP
}
