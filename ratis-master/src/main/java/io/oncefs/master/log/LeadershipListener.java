package io.oncefs.master.log;

/**
 * Receives this node's changes of leadership. Calls alternate, starting with {@code
 * becameReadyLeader}. They run on a dedicated thread and may block, but a slow call delays the
 * following ones.
 */
public interface LeadershipListener {
  /** Called when this node leads in the term and has applied all entries of earlier terms. */
  void becameReadyLeader(long term);

  /** Called when this node no longer leads. Another node may already be the leader. */
  void lostLeadership(long term);
}
