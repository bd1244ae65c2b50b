package io.oncefs.master.log;

import java.util.List;

/**
 * That a node leads, as far as it knows itself.
 *
 * @param others all voters but this node, which is one too
 */
public record LeaderInfo(long term, List<NodeId> others) {
  public LeaderInfo {
    others = List.copyOf(others);
  }
}
