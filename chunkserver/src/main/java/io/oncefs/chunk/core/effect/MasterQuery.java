package io.oncefs.chunk.core.effect;

/** The kinds of request that a core sends to the masters. */
public enum MasterQuery {
  /** To seal its chunk. */
  SEAL,
  /** What its chunk is. */
  DESCRIBE,
  /** Whether there is a leader; any answer says that there is. */
  LEADER
}
