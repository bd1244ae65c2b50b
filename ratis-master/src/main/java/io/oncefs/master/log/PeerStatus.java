package io.oncefs.master.log;

/**
 * What one node of a log tells the others about itself.
 *
 * @param term in which it is, or was just before it heard of a later one: up to the moment of the
 *     answer it has voted in no later one
 * @param orphanedAt the index of its last entry, while it finds the leader of that term gone; else
 *     negative
 */
public record PeerStatus(long term, long orphanedAt) {
  /** Of a node that misses no leader. */
  public static PeerStatus in(long term) {
    return new PeerStatus(term, -1);
  }

  public boolean isOrphaned() {
    return orphanedAt >= 0;
  }
}
