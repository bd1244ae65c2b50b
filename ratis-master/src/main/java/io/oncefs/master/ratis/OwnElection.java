package io.oncefs.master.ratis;

import java.io.IOException;
import org.apache.ratis.server.RaftServer;

/**
 * Ends a node that begins to lead without having been elected. Ratis counts votes and takes up the
 * lead in two steps, and does not look at the term in the second: a thread that stands still in
 * between makes its node the leader of whichever term that stands for by then (decision 36).
 */
record OwnElection(
    RaftServer.Division division, Ballots ballots, StoredVote vote, RaftFaults faults) {
  /** Before a leader sends anything; its own vote outlasts a power cut then. */
  void requireWon() {
    if (!Thread.holdsLock(division) || !division.getInfo().isLeader()) {
      // A sender for one that joins, perhaps of a leadership that is over.
      return;
    }
    try {
      vote.keepOwn();
      long term = division.getInfo().getCurrentTerm();
      if (!ballots.elect(division.getId(), term, Electorate.of(division.getRaftConf()))) {
        throw new IOException("no majority has voted for it in term " + term);
      }
    } catch (IOException notElected) {
      faults.fatal("this master must not lead", notElected);
    }
  }
}
