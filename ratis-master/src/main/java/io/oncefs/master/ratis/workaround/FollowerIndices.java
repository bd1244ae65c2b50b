package io.oncefs.master.ratis.workaround;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;

/**
 * How far a follower is, as its leader knows it.
 *
 * @param match the last entry that it has synced
 * @param next the first one that it was not sent
 */
public record FollowerIndices(long match, long next) {
  /**
   * Of a node that does not lead there are none. Ratis gives indices and followers in two lists of
   * the same order; on a change in between they are left out.
   */
  public static Map<RaftPeerId, FollowerIndices> of(DivisionInfo info, RoleInfoProto role) {
    long[] matches = info.getFollowerMatchIndices();
    long[] nexts = info.getFollowerNextIndices();
    List<ServerRpcProto> listed = role.getLeaderInfo().getFollowerInfoList();
    Map<RaftPeerId, FollowerIndices> followers = new HashMap<>();
    if (matches != null
        && nexts != null
        && matches.length == listed.size()
        && nexts.length == listed.size()) {
      for (int i = 0; i < matches.length; i++) {
        followers.put(
            RaftPeerId.valueOf(listed.get(i).getId().getId()),
            new FollowerIndices(matches[i], nexts[i]));
      }
    }
    return followers;
  }
}
