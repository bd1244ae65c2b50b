package io.oncefs.protocol;

import io.oncefs.common.ClusterId;
import java.util.Collection;
import java.util.List;

/**
 * A master's unconfirmed claim that it led in this term, with all committed entries applied, at
 * some instant after it was asked. The caller confirms it by asking other voters for their terms
 * (Raft, section 8). That works because a later leader needs a majority, and a voter raises its
 * term before it votes.
 *
 * @param others the node ids of all voters but the one that says so, which is a voter too
 */
public record LeaderClaim(ClusterId cluster, long term, List<String> others) {
  public LeaderClaim {
    others = List.copyOf(others);
  }

  /**
   * Whether nobody can have been elected in a later term before the read began.
   *
   * @param witnesses what masters have said that were asked after the read began
   */
  public boolean isBorneOutBy(Collection<MasterReply.Identity> witnesses) {
    int agreeing = 1;
    for (String voter : others) {
      agreeing += agrees(voter, witnesses) ? 1 : 0;
    }
    return agreeing > (others.size() + 1) / 2;
  }

  /** One that has replaced a voter has its address, and knows nothing of what that one promised. */
  private boolean agrees(String voter, Collection<MasterReply.Identity> witnesses) {
    for (MasterReply.Identity each : witnesses) {
      if (each.nodeId().equals(voter) && each.cluster().equals(cluster) && each.term() >= 0) {
        return each.term() <= term;
      }
    }
    return false;
  }
}
