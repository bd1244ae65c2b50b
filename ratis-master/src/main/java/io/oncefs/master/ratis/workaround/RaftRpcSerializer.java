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
 * How a master takes what other masters send: one request at a time, and what it changes is on the
 * disk before it is answered and before the next is looked at. Raft is proved for such a server
 * (Ongaro and Ousterhout, "In search of an understandable consensus algorithm", figure 2); that of
 * Ratis 3.3.0 lets requests overlap, and loses committed entries by it.
 *
 * <p>What stores nothing does not wait: a heartbeat that brings no later term, a pre-vote.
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
