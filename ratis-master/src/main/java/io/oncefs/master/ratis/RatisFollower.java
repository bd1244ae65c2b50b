package io.oncefs.master.ratis;

import io.oncefs.master.ratis.FastFailover.Following;
import io.oncefs.master.ratis.membership.VoterSet;
import io.oncefs.master.ratis.storage.LogDiskSpace;
import io.oncefs.master.ratis.workaround.RaftRpcSerializer;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts a Ratis follower to {@link FastFailover}. It starts an election as if the leader had
 * transferred leadership to it.
 */
record RatisFollower(
    RaftServer.Division division, RaftRpcSerializer serializer, LogDiskSpace diskSpace)
    implements FastFailover.LocalNode {
  private static final Logger LOG = LoggerFactory.getLogger(RatisFollower.class);

  @Override
  public @Nullable Following following() {
    DivisionInfo info = division.getInfo();
    long term = info.getCurrentTerm();
    RaftPeerId leader = info.getLeaderId();
    if (leader == null || !info.isAlive() || !info.isFollower() || !diskSpace.permitsElection()) {
      return null;
    }
    TermIndex last = lastEntry();
    return last == null || last.getTerm() != term
        ? null
        : new Following(
            division.getId(), leader, term, last.getIndex(), VoterSet.of(division.getRaftConf()));
  }

  private @Nullable TermIndex lastEntry() {
    try {
      return division.getRaftLog().getLastEntryTermIndex();
    } catch (IllegalStateException closed) {
      LOG.debug("the log was closed just now", closed);
      return null;
    }
  }

  @Override
  public void startElection(Following following) {
    LOG.info("a majority reports that leader {} is down: starting an election", following.leader());
    RaftGroupIdProto.Builder group =
        RaftGroupIdProto.newBuilder().setId(division.getMemberId().getGroupId().toByteString());
    // Ratis refuses the request if its term is later than that of this entry.
    StartLeaderElectionRequestProto request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRaftGroupId(group)
                    .setRequestorId(following.leader().toByteString())
                    .setReplyId(following.self().toByteString()))
            .setLeaderLastEntry(
                TermIndex.valueOf(following.term(), following.lastIndex()).toProto())
            .build();
    try {
      serializer.startElection(request);
    } catch (IOException | IllegalStateException failure) {
      LOG.warn(
          "this master cannot start an election; the others will elect a leader: {}",
          failure.toString());
    }
  }
}
