package io.oncefs.master.ratis;

import io.oncefs.master.log.LogStatus;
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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one change of the voters at a time. A repeated request waits for the outcome of the change
 * in progress.
 */
final class VoterChanges {
  private record Request(Set<NodeId> leaving, List<Voter> joining) {}

  private final RaftServer.Division division;
  private final LocalClient client;
  private final CallCompleter completer;
  private final Supplier<LogStatus> status;
  private @Nullable Request current;
  private CompletableFuture<Void> outcome = CompletableFuture.completedFuture(null);

  VoterChanges(
      RaftServer.Division division,
      LocalClient client,
      CallCompleter completer,
      Supplier<LogStatus> status) {
    this.status = status;
    this.division = division;
    this.client = client;
    this.completer = completer;
  }

  /** Starts the change, or joins it if it is already in progress. */
  synchronized CompletableFuture<Void> join(Set<NodeId> leaving, List<Voter> joining) {
    Request request = new Request(leaving, joining);
    if (outcome.isDone()) {
      current = request;
      outcome = begin(leaving, joining);
    }
    return request.equals(current)
        ? outcome
        : CompletableFuture.failedFuture(new VotersChanging(null));
  }

  private CompletableFuture<Void> begin(Set<NodeId> leaving, List<Voter> joining) {
    if (!division.getInfo().isLeader()) {
      // A follower's list of voters may be out of date.
      return CompletableFuture.failedFuture(completer.notLeader());
    }
    VoterChange change = VoterChange.of(division.getRaftConf().getCurrentPeers(), leaving, joining);
    VotersRefused refusal = change.refusal();
    if (refusal == null) {
      refusal = change.refusalUnlessRunning(running());
    }
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    return change.changesNothing()
        ? CompletableFuture.completedFuture(null)
        : completer.done(client.change(change));
  }

  private Set<NodeId> running() {
    Stream<NodeId> peers =
        status.get().peers().stream()
            .filter(each -> Boolean.TRUE.equals(each.healthy()))
            .map(LogStatus.Peer::id);
    return Stream.concat(Stream.of(new NodeId(division.getId().toString())), peers)
        .collect(Collectors.toSet());
  }
}
