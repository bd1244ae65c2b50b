package io.oncefs.master.log;

import org.jspecify.annotations.Nullable;

/**
 * Signals that this node does not lead, and that nothing was logged. Retry on the named leader, or
 * on any node if none is named.
 */
public final class NotLeader extends LogException {
  private static final long serialVersionUID = 1L;

  private final @Nullable NodeId leader;

  public NotLeader(NodeId self, @Nullable NodeId leader) {
    super(
        self
            + " is not the leader; "
            + (leader == null ? "no leader is known" : "the leader is " + leader),
        null);
    this.leader = leader;
  }

  /** Returns the leader as this node knows it, or null. */
  public @Nullable NodeId leader() {
    return leader;
  }
}
