package io.oncefs.master.ratis.workaround;

import io.oncefs.master.ratis.membership.VoterSet;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;

/**
 * Lets a joining master vote when a voter asks it to. A candidate asks only the masters that it
 * counts as voters (Ongaro's thesis, section 4.1).
 *
 * <p>In Ratis 3.3.0, a joining master votes only after a leader has told it to. If no leader can be
 * elected without its vote, there is never a leader again. That happens when a second master stops
 * while it is being admitted, for example after a restore.
 *
 * <p>Pinned by {@code UnguardedRatisTest} and {@code RatisBytecodeTest}. {@code LeadingTest} tests
 * the guard.
 */
record VoteRequestGuard(RaftServer.Division division) {
  RequestVoteReplyProto take(RequestVoteRequestProto request) throws IOException {
    DivisionInfo info = division.getInfo();
    RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
    if (info.getLifeCycleState() == LifeCycle.State.STARTING
        && info.isFollower()
        && VoterSet.of(division.getRaftConf()).counts(candidate)) {
      if (request.getPreVote()) {
        return encouragement(request.getServerRequest());
      }
      if (request.getCandidateTerm() > info.getCurrentTerm()) {
        RaftPeerId leader = info.getLeaderId();
        becomeVoter(request.getServerRequest(), leader == null ? candidate : leader);
      }
    }
    return division.getRaftServer().requestVote(request);
  }

  /** A pre-vote promises nothing. */
  private RequestVoteReplyProto encouragement(RaftRpcRequestProto asked) {
    return RequestVoteReplyProto.newBuilder()
        .setServerReply(
            RaftRpcReplyProto.newBuilder()
                .setRaftGroupId(asked.getRaftGroupId())
                .setRequestorId(asked.getRequestorId())
                .setReplyId(asked.getReplyId())
                .setCallId(asked.getCallId())
                .setSuccess(true))
        .setTerm(division.getInfo().getCurrentTerm())
        .build();
  }

  /** By a heartbeat of the term that the request is about to end. */
  private void becomeVoter(RaftRpcRequestProto asked, RaftPeerId leader) throws IOException {
    division
        .getRaftServer()
        .appendEntries(
            AppendEntriesRequestProto.newBuilder()
                .setServerRequest(asked.toBuilder().setRequestorId(leader.toByteString()))
                .setLeaderTerm(division.getInfo().getCurrentTerm())
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .build());
  }
}
