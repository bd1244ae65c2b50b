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

  synchronized void count(RequestVoteRequestProto asked, RequestVoteReplyProto reply) {
    if (asked.getPreVote()
        || !reply.getServerReply().getSuccess()
        || asked.getCandidateTerm() < term) {
      return;
    }
    if (asked.getCandidateTerm() > term) {
      term = asked.getCandidateTerm();
      voters.clear();
    }
    voters.add(RaftPeerId.valueOf(reply.getServerReply().getReplyId()));
  }

  /** Whether they and its own make it the leader of that term. */
  synchronized boolean elect(RaftPeerId self, long in, VoterSet electorate) {
    Set<RaftPeerId> all = new HashSet<>(in == term ? voters : Set.of());
    all.add(self);
    return electorate.isMajority(all) || electorate.wasOnly(self);
  }
}
