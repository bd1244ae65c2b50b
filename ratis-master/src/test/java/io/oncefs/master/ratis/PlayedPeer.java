package io.oncefs.master.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** A voter whose part a test plays: one stream of entries to a real node. It commits nothing. */
final class PlayedPeer implements StreamObserver<AppendEntriesReplyProto>, AutoCloseable {
  private final ManagedChannel channel;
  private final RaftRpcRequestProto header;
  private final StreamObserver<AppendEntriesRequestProto> stream;
  private final Map<Long, CompletableFuture<AppendEntriesReplyProto>> calls =
      new ConcurrentHashMap<>();

  PlayedPeer(TestNode played, TestNode to) {
    UUID group = UUID.fromString(String.valueOf(to.raftGroup().getFileName()));
    this.header =
        RaftRpcRequestProto.newBuilder()
            .setRaftGroupId(
                RaftGroupIdProto.newBuilder().setId(RaftGroupId.valueOf(group).toByteString()))
            .setRequestorId(RaftPeerId.valueOf(played.member.id().value()).toByteString())
            .setReplyId(RaftPeerId.valueOf(to.member.id().value()).toByteString())
            .build();
    this.channel =
        NettyChannelBuilder.forAddress(to.member.host(), to.member.port()).usePlaintext().build();
    this.stream = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(this);
  }

  /** As the leader of the entry's term; returns when the node has taken the request. */
  CompletableFuture<AppendEntriesReplyProto> send(@Nullable TermIndex previous, TermIndex entry)
      throws Exception {
    CompletableFuture<AppendEntriesReplyProto> reply =
        call(
            request(entry.getTerm(), previous)
                .addEntries(
                    LogEntryProto.newBuilder()
                        .setTerm(entry.getTerm())
                        .setIndex(entry.getIndex())
                        .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(-1))));
    assertEquals(entry.getTerm(), heartbeat(entry.getTerm(), null).getTerm());
    return reply;
  }

  /** Is answered whatever the disk does, and taken behind what was sent before. */
  AppendEntriesReplyProto heartbeat(long term, @Nullable TermIndex previous) throws Exception {
    return call(request(term, previous)).get(20, TimeUnit.SECONDS);
  }

  boolean getsVote(long term, TermIndex last) {
    return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
        .requestVote(
            RequestVoteRequestProto.newBuilder()
                .setServerRequest(header)
                .setCandidateTerm(term)
                .setCandidateLastEntry(last.toProto())
                .build())
        .getServerReply()
        .getSuccess();
  }

  private static AppendEntriesRequestProto.Builder request(
      long term, @Nullable TermIndex previous) {
    var request = AppendEntriesRequestProto.newBuilder().setLeaderTerm(term).setLeaderCommit(-1);
    return previous == null ? request : request.setPreviousLog(previous.toProto());
  }

  private CompletableFuture<AppendEntriesReplyProto> call(
      AppendEntriesRequestProto.Builder request) {
    long id = calls.size();
    CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
    calls.put(id, reply);
    stream.onNext(request.setServerRequest(header.toBuilder().setCallId(id)).build());
    return reply;
  }

  @Override
  public void onNext(AppendEntriesReplyProto reply) {
    calls
        .computeIfAbsent(reply.getServerReply().getCallId(), id -> new CompletableFuture<>())
        .complete(reply);
  }

  @Override
  public void onError(Throwable failure) {
    calls.values().forEach(each -> each.completeExceptionally(failure));
  }

  @Override
  public void onCompleted() {
    onError(new AssertionError("the node ended the stream"));
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
