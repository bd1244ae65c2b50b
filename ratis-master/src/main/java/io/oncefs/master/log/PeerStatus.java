package io.oncefs.master.log;

/**
 * Reports one master's Raft state to the others.
 *
 * @param term its current term, or the term that it had just before it learned of a later one; at
 *     the time of the reply, it has not voted in any later term
 * @param orphanedAt the index of its last log entry, while it considers the leader of that term
 *     lost; otherwise negative
 */
public record PeerStatus(long term, long orphanedAt) {
  /** Returns the status of a node that has not lost its leader. */
  public static PeerStatus ofTerm(long term) {
    return new PeerStatus(term, -1);
  }

  public boolean isOrphaned() {
    return orphanedAt >= 0;
  }
}
