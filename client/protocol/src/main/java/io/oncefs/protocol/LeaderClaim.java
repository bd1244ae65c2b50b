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
 * @param others the node ids of all voters except the claimant
 */
public record LeaderClaim(ClusterId cluster, long term, List<String> others) {
  public LeaderClaim {
    others = List.copyOf(others);
  }

  /**
   * Whether no leader of a later term can have been elected before the read began.
   *
   * @param witnesses the replies of masters that were asked after the read began
   */
  public boolean isConfirmedBy(Collection<MasterReply.Identity> witnesses) {
    int agreeing = 1;
    for (String voter : others) {
      agreeing += agrees(voter, witnesses) ? 1 : 0;
    }
    return agreeing > (others.size() + 1) / 2;
  }

  /**
   * Matches by node id, because a voter's replacement has its address but not its voting history.
   */
  private boolean agrees(String voter, Collection<MasterReply.Identity> witnesses) {
    for (MasterReply.Identity each : witnesses) {
      if (each.nodeId().equals(voter) && each.cluster().equals(cluster) && each.term() >= 0) {
        return each.term() <= term;
      }
    }
    return false;
  }
}
