package io.oncefs.master.ratis.workaround;

import io.oncefs.master.ratis.storage.RaftFaults;
import io.oncefs.master.ratis.storage.SnapshotFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;

/**
 * Handles Raft requests from other masters one at a time. A request's changes are durable before it
 * is answered, and before the next request starts. Raft is proved for such a server (Ongaro and
 * Ousterhout, "In search of an understandable consensus algorithm", figure 2). Ratis 3.3.0 lets
 * requests overlap, and can lose committed entries as a result:
 *
 * <ul>
 *   <li>An entry that arrives while the previous one is being synced is accepted, but waits outside
 *       the log, known only by its index. A candidate without that entry gets the vote while the
 *       old leader gets the acknowledgement. A later leader's entry at that index is acknowledged
 *       but not stored.
 *   <li>With that waiting disabled ({@code append-entries.compose.enabled}), an entry that is sent
 *       again is found in memory, and one that follows a truncation counts as written. Both are
 *       acknowledged before they are synced.
 *   <li>A snapshot overtakes entries and drops their writes, whose futures never complete. The
 *       follower then acknowledges nothing more.
 * </ul>
 *
 * <p>Requests that store nothing do not wait: pre-votes, and heartbeats without a later term. A
 * request that has waited for a request timeout is refused, and its sender retries. A vote waits
 * for the sync in progress. A candidate that hears of a later term holds up other requests until
 * its own election ends.
 *
 * <p>Pinned by {@code UnguardedRatisTest} (an entry that is sent again) and {@code
 * RatisBytecodeTest}. {@code RaftRpcSerializerTest} tests the guard.
 */
public final class RaftRpcSerializer {
  private final RaftServer.Division division;
  private final RaftServer server;
  private final AppendEntriesGuard entries;
  private final InstallSnapshotGuard snapshot;
  private final VoteRequestGuard candidate;
  private final DurableVote vote;
  private final RaftFaults faults;
  private final FairGate turn;

  /**
   * @param patience for how long a request waits for those before it; then it fails
   */
  public RaftRpcSerializer(
      RaftServer.Division division,
      DurableVote vote,
      SnapshotFiles snapshots,
      RaftFaults faults,
      Duration patience) {
    this.division = division;
    this.server = division.getRaftServer();
    this.entries = new AppendEntriesGuard(division);
    this.snapshot = new InstallSnapshotGuard(division, snapshots);
    this.candidate = new VoteRequestGuard(division);
    this.vote = vote;
    this.faults = faults;
    this.turn = new FairGate(patience);
  }

  CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
      throws IOException {
    if (request.getEntriesCount() == 0 && request.getLeaderTerm() <= term()) {
      return entries.take(request);
    }
    return turn.until(
        () -> {
          requireRunning();
          return entries.take(request).thenCompose(this::onceVoteIsKept);
        });
  }

  private <R> CompletableFuture<R> onceVoteIsKept(R reply) {
    try {
      vote.keep();
      return CompletableFuture.completedFuture(reply);
    } catch (IOException notKept) {
      return CompletableFuture.failedFuture(notKept);
    }
  }

  RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    return request.getPreVote() ? candidate.take(request) : inTurn(() -> candidate.take(request));
  }

  public StartLeaderElectionReplyProto stand(StartLeaderElectionRequestProto request)
      throws IOException {
    return turn.during(() -> server.startLeaderElection(request));
  }

  InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
    return inTurn(() -> snapshot.take(request));
  }

  private <R> R inTurn(FairGate.Work<R> work) throws IOException {
    return turn.during(
        () -> {
          requireRunning();
          R reply = work.run();
          vote.keep();
          return reply;
        });
  }

  /** A log that has failed has entries in its memory that are on no disk. */
  private void requireRunning() throws IOException {
    if (!faults.isRunning()) {
      throw new IOException("the log of " + server.getId() + " is closed");
    }
  }

  private long term() {
    return division.getInfo().getCurrentTerm();
  }
}
