package io.oncefs.chunk.core.effect;

/** What a core asks the master. */
public enum MasterQuery {
  /** To seal its chunk. */
  SEAL,
  /** What its chunk is. */
  DESCRIBE,
  /** Whether there is a leader; any answer says that there is. */
  LEADER
}
