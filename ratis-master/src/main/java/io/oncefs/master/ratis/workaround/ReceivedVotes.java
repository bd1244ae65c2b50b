package io.oncefs.master.ratis.workaround;

import io.oncefs.master.ratis.membership.VoterSet;
import java.util.HashSet;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Records the votes that this master received in the latest term in which it received any.
 * Thread-safe. Supports {@link ElectionGuard}; not a workaround itself.
 */
public final class ReceivedVotes {
  private final Set<RaftPeerId> voters = new HashSet<>();
  private long term;

  synchronized void count(RequestVoteRequestProto request, RequestVoteReplyProto reply) {
    if (request.getPreVote()
        || !reply.getServerReply().getSuccess()
        || request.getCandidateTerm() < term) {
      return;
    }
    if (request.getCandidateTerm() > term) {
      term = request.getCandidateTerm();
      voters.clear();
    }
    voters.add(RaftPeerId.valueOf(reply.getServerReply().getReplyId()));
  }

  /** Whether the received votes, together with this master's own, elect it in this term. */
  synchronized boolean isElected(RaftPeerId self, long electionTerm, VoterSet electorate) {
    Set<RaftPeerId> all = new HashSet<>(electionTerm == term ? voters : Set.of());
    all.add(self);
    return electorate.isMajority(all) || electorate.wasOnly(self);
  }
}
