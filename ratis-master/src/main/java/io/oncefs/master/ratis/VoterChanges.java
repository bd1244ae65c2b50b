package io.oncefs.master.ratis;

import io.oncefs.master.log.NodeId;
import io.oncefs.master.log.Voter;
import io.oncefs.master.log.VotersChanging;
import io.oncefs.master.log.VotersRefused;
import io.oncefs.master.ratis.membership.VoterChange;
import io.oncefs.master.ratis.submit.CallCompleter;
import io.oncefs.master.ratis.submit.LocalClient;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** The change of voters that is under way: who asks for the same again waits for its outcome. */
final class VoterChanges {
  private record Wish(Set<NodeId> leaving, List<Voter> joining) {}

  private final RaftServer.Division division;
  private final LocalClient client;
  private final CallCompleter answers;
  private @Nullable Wish wish;
  private CompletableFuture<Void> outcome = CompletableFuture.completedFuture(null);

  VoterChanges(RaftServer.Division division, LocalClient client, CallCompleter answers) {
    this.division = division;
    this.client = client;
    this.answers = answers;
  }

  /** Begins it if none is under way. */
  synchronized CompletableFuture<Void> join(Set<NodeId> leaving, List<Voter> joining) {
    Wish asked = new Wish(leaving, joining);
    if (outcome.isDone()) {
      wish = asked;
      outcome = begin(leaving, joining);
    }
    return asked.equals(wish) ? outcome : CompletableFuture.failedFuture(new VotersChanging(null));
  }

  private CompletableFuture<Void> begin(Set<NodeId> leaving, List<Voter> joining) {
    if (!division.getInfo().isLeader()) {
      // Its idea of the voters may be old.
      return CompletableFuture.failedFuture(answers.notLeader());
    }
    VoterChange change = VoterChange.of(division.getRaftConf().getCurrentPeers(), leaving, joining);
    VotersRefused refusal = change.refusal();
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    return change.changesNothing()
        ? CompletableFuture.completedFuture(null)
        : answers.done(client.change(change));
  }
}
