package io.oncefs.master.ratis;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.IOUtils;

/**
 * Hands the parts of a leader's snapshot to Ratis in a form that it gets right (decision 35). It
 * installs one as if the log ended before it; Raft keeps a log that has the snapshot's last entry
 * and discards any other (Ongaro and Ousterhout, figure 13).
 *
 * <p>The log must stand still meanwhile: see {@link Intake}.
 */
record LeadersSnapshot(RaftServer.Division division, SnapshotFiles snapshots) {
  InstallSnapshotReplyProto take(InstallSnapshotRequestProto request) throws IOException {
    RaftServer server = division.getRaftServer();
    if (!request.hasSnapshotChunk()
        || request.getLeaderTerm() < division.getInfo().getCurrentTerm()) {
      // Ratis refuses it, but would take the voters all the same.
      return server.installSnapshot(withoutVoters(request));
    }
    SnapshotChunkProto part = request.getSnapshotChunk();
    TermIndex last = TermIndex.valueOf(part.getTermIndex());
    RaftLog log = division.getRaftLog();
    if (log.contains(last)) {
      // With that committed Ratis needs no snapshot, and says so.
      server.appendEntries(heartbeat(request, last));
    } else if (part.getDone() && log.getTermIndex(last.getIndex()) != null) {
      discardFrom(last, request);
    }
    boolean needed = log.getLastCommittedIndex() < last.getIndex();
    InstallSnapshotReplyProto reply =
        server.installSnapshot(needed ? withVotersAsOf(last, request) : withoutVoters(request));
    if (reply.getResult() == InstallSnapshotResult.SUCCESS) {
      afterPart(part);
    }
    return reply;
  }

  /** What is before it goes with the install. The heartbeat makes this node a follower first. */
  private void discardFrom(TermIndex last, InstallSnapshotRequestProto request) throws IOException {
    division.getRaftServer().appendEntries(heartbeat(request, last));
    IOUtils.getFromFuture(
        division.getRaftLog().truncate(last.getIndex()), () -> "truncating at " + last);
  }

  private void afterPart(SnapshotChunkProto part) throws IOException {
    if (part.getRequestIndex() == 0) {
      snapshots.arrivingAs(part.getRequestId());
    }
    if (part.getDone()) {
      // The log is purged: the next vote goes by the snapshot.
      snapshots.arrived();
    }
  }

  /** Says what the sender's snapshot says too: it leads, and that entry is committed. */
  private static AppendEntriesRequestProto heartbeat(
      InstallSnapshotRequestProto request, TermIndex last) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(request.getServerRequest())
        .setLeaderTerm(request.getLeaderTerm())
        .setPreviousLog(last.toProto())
        .setLeaderCommit(last.getIndex())
        // One that joins is not to take it for a sign that it is a voter by now.
        .setInitializing(true)
        .build();
  }

  private static InstallSnapshotRequestProto withoutVoters(InstallSnapshotRequestProto request) {
    return request.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
  }

  /**
   * The leader names the voters it has now. Under their own index, if that is behind the snapshot,
   * the next entries would take them away, and those from before the snapshot would count again.
   */
  private static InstallSnapshotRequestProto withVotersAsOf(
      TermIndex last, InstallSnapshotRequestProto request) {
    LogEntryProto voters = request.getLastRaftConfigurationLogEntryProto();
    return voters.getIndex() <= last.getIndex()
        ? request
        : request.toBuilder()
            .setLastRaftConfigurationLogEntryProto(voters.toBuilder().setIndex(last.getIndex()))
            .build();
  }
}
