package io.oncefs.master.ratis.workaround;

import io.oncefs.master.ratis.membership.VoterSet;
import io.oncefs.master.ratis.storage.RaftFaults;
import java.io.IOException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/**
 * Ends a node that begins to lead without having been elected. Ratis counts votes and takes up the
 * lead in two steps, and does not look at the term in the second: a thread that stands still in
 * between makes its node the leader of whichever term that stands for by then.
 */
public record ElectionGuard(
    RaftServer.Division division, ReceivedVotes ballots, DurableVote vote, RaftFaults faults) {
  /** Before a leader sends anything; its own vote outlasts a power cut then. */
  public void requireWon() {
    DivisionInfo info = division.getInfo();
    if (!Thread.holdsLock(division) || !info.isLeader() || info.isLeaderReady()) {
      // A sender that comes later, for one that joins: the voters may be others by now.
      return;
    }
    try {
      vote.keepOwn();
      long term = info.getCurrentTerm();
      if (!ballots.elect(division.getId(), term, VoterSet.of(division.getRaftConf()))) {
        throw new IOException("no majority has voted for it in term " + term);
      }
    } catch (IOException notElected) {
      faults.fatal("this master must not lead", notElected);
    }
  }
}
