package io.oncefs.master.ratis.membership;

import static java.util.Objects.requireNonNull;

import io.oncefs.master.ratis.TestNode;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.TableStore;
import io.oncefs.master.tables.rocksdb.RocksMemory;
import io.oncefs.master.tables.rocksdb.RocksTables;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** Lets a test act as a voter, by sending Raft requests to a real node. */
public final class ScriptedPeer implements AutoCloseable {
  private final ManagedChannel channel;
  private final RaftRpcRequestProto header;
  private final StreamObserver<AppendEntriesRequestProto> stream;
  private final Map<Long, CompletableFuture<AppendEntriesReplyProto>> calls =
      new ConcurrentHashMap<>();

  public ScriptedPeer(TestNode sender, TestNode to) {
    UUID group = UUID.fromString(String.valueOf(to.raftGroup().getFileName()));
    this.header =
        RaftRpcRequestProto.newBuilder()
            .setRaftGroupId(
                RaftGroupIdProto.newBuilder().setId(RaftGroupId.valueOf(group).toByteString()))
            .setRequestorId(RaftPeerId.valueOf(sender.member.id().value()).toByteString())
            .setReplyId(RaftPeerId.valueOf(to.member.id().value()).toByteString())
            .build();
    this.channel =
        NettyChannelBuilder.forAddress(to.member.host(), to.member.port()).usePlaintext().build();
    this.stream =
        RaftServerProtocolServiceGrpc.newStub(channel)
            .appendEntries(new Replies<>(this::onReply, this::onFailure));
  }

  /** Returns an entry that changes nothing. */
  public static LogEntryProto entry(long term, long index) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(-1))
        .build();
  }

  public static LogEntryProto voters(long term, long index, List<Member> members) {
    RaftConfigurationProto.Builder voters = RaftConfigurationProto.newBuilder();
    for (Member each : members) {
      voters.addPeers(each.peer().getRaftPeerProto());
    }
    return entry(term, index).toBuilder().setConfigurationEntry(voters).build();
  }

  /**
   * Sends entries as the leader of this term, with nothing committed. Without entries it is a
   * heartbeat.
   */
  public CompletableFuture<AppendEntriesReplyProto> send(
      long term, @Nullable LogEntryProto previous, LogEntryProto... entries) {
    return commit(-1, term, previous, entries);
  }

  /** Like {@link #send}, but with this commit index. */
  public CompletableFuture<AppendEntriesReplyProto> commit(
      long index, long term, @Nullable LogEntryProto previous, LogEntryProto... entries) {
    long id = calls.size();
    AppendEntriesRequestProto.Builder request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(header.toBuilder().setCallId(id))
            .setLeaderTerm(term)
            .setLeaderCommit(index)
            .addAllEntries(List.of(entries));
    if (previous != null) {
      request.setPreviousLog(TermIndex.valueOf(previous).toProto());
    }
    CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
    calls.put(id, reply);
    stream.onNext(request.build());
    return reply;
  }

  public Future<RequestVoteReplyProto> askForVote(long term, LogEntryProto last, boolean preVote) {
    return RaftServerProtocolServiceGrpc.newFutureStub(channel)
        .requestVote(
            RequestVoteRequestProto.newBuilder()
                .setServerRequest(header)
                .setCandidateTerm(term)
                .setCandidateLastEntry(TermIndex.valueOf(last).toProto())
                .setPreVote(preVote)
                .build());
  }

  /** Sends the first part of a snapshot, which holds no file. */
  public CompletableFuture<InstallSnapshotReplyProto> beginSnapshot(
      long term, String id, LogEntryProto voters) {
    return install(term, part(id, entry(term, 100)), voters);
  }

  /** Sends the second and last part of a snapshot. */
  public CompletableFuture<InstallSnapshotReplyProto> endSnapshot(
      long term, String id, LogEntryProto voters) {
    return install(term, part(id, entry(term, 100)).setRequestIndex(1).setDone(true), voters);
  }

  /** Sends a complete snapshot of empty tables in one part. */
  public CompletableFuture<InstallSnapshotReplyProto> sendSnapshot(
      long term, LogEntryProto last, LogEntryProto voters, Path scratch) throws Exception {
    Path checkpoint = scratch.resolve("checkpoint");
    try (TableStore tables = RocksTables.open(scratch.resolve("tables"), RocksMemory.small())) {
      tables.apply(new AppliedPosition(last.getTerm(), last.getIndex()), () -> {});
      tables.checkpoint(checkpoint);
    }
    SnapshotChunkProto.Builder whole = part("whole", last).setDone(true);
    String directory = "sm/snapshot-" + last.getTerm() + "-" + last.getIndex() + "/";
    try (Stream<Path> files = Files.list(checkpoint)) {
      for (Path each : files.toList()) {
        byte[] content = Files.readAllBytes(each);
        whole.addFileChunks(
            FileChunkProto.newBuilder()
                .setFilename(directory + each.getFileName())
                .setData(ByteString.copyFrom(content))
                .setFileDigest(
                    ByteString.copyFrom(MessageDigest.getInstance("MD5").digest(content)))
                .setDone(true));
      }
    }
    return install(term, whole, voters);
  }

  private static SnapshotChunkProto.Builder part(String id, LogEntryProto last) {
    return SnapshotChunkProto.newBuilder()
        .setRequestId(id)
        .setTermIndex(TermIndex.valueOf(last).toProto());
  }

  private CompletableFuture<InstallSnapshotReplyProto> install(
      long term, SnapshotChunkProto.Builder part, LogEntryProto voters) {
    CompletableFuture<InstallSnapshotReplyProto> reply = new CompletableFuture<>();
    RaftServerProtocolServiceGrpc.newStub(channel)
        .installSnapshot(
            new Replies<InstallSnapshotReplyProto>(reply::complete, reply::completeExceptionally))
        .onNext(
            InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header)
                .setLeaderTerm(term)
                .setLastRaftConfigurationLogEntryProto(voters)
                .setSnapshotChunk(part)
                .build());
    return reply;
  }

  private void onReply(AppendEntriesReplyProto reply) {
    requireNonNull(calls.get(reply.getServerReply().getCallId())).complete(reply);
  }

  private void onFailure(Throwable failure) {
    calls.values().forEach(each -> each.completeExceptionally(failure));
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  private record Replies<R>(Consumer<R> onReply, Consumer<Throwable> onFailure)
      implements StreamObserver<R> {
    @Override
    public void onNext(R reply) {
      onReply.accept(reply);
    }

    @Override
    public void onError(Throwable failure) {
      onFailure.accept(failure);
    }

    @Override
    public void onCompleted() {
      onFailure.accept(new AssertionError("the node ended the stream"));
    }
  }
}
