package io.oncefs.master.log;

import org.jspecify.annotations.Nullable;

/**
 * This node does not lead; nothing was logged. Ask the leader it names, or any node if it names
 * none.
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

  /** The leader as this node knows it, or null. */
  public @Nullable NodeId leader() {
    return leader;
  }
}
