package io.oncefs.master.log;

import java.util.List;

/**
 * Describes this node's leadership, as far as the node itself knows.
 *
 * @param others all voters except this node, which is also a voter
 */
public record LeaderInfo(long term, List<NodeId> others) {
  public LeaderInfo {
    others = List.copyOf(others);
  }
}
