package io.oncefs.chunk.core.effect;

/** The kinds of request that a core sends to the masters. */
public enum MasterQuery {
  /** Asks for a seal of the chunk. */
  SEAL,
  /** Asks for the chunk's description. */
  DESCRIBE,
  /** Asks whether there is a leader. Any reply means yes. */
  LEADER
}
