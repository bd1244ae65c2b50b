package io.oncefs.wire.server;

import static io.oncefs.wire.Loopback.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.oncefs.wire.GrpcMethods;
import io.oncefs.wire.proto.AppendRecordProto;
import io.oncefs.wire.proto.AppendRequest;
import io.oncefs.wire.proto.ChunkAnswer;
import io.oncefs.wire.proto.ChunkCall;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks what gRPC reports about a message while it arrives. */
@Timeout(60)
class PartialFrameTrackerTest {
  private static final int BYTES = 1 << 20;

  /** The reported sizes, followed by the length of the delivered message. */
  private final List<Long> reports = new ArrayList<>();

  private final CompletableFuture<List<Long>> complete = new CompletableFuture<>();

  private ServerServiceDefinition service() {
    ServerCallHandler<byte[], ChunkAnswer> handler =
        (call, headers) -> {
          PartialFrameTracker.subscribe(reports::add);
          call.request(1);
          return new ServerCall.Listener<>() {
            @Override
            public void onMessage(byte[] message) {
              reports.add((long) message.length);
              complete.complete(reports);
              call.close(Status.OK, new Metadata());
            }
          };
        };
    return ServerServiceDefinition.builder(GrpcMethods.CHUNK_SERVER.getServiceName())
        .addMethod(GrpcMethods.CHUNK_SERVER, handler)
        .build();
  }

  @Test
  void reportsALargeMessageUntilItIsComplete() throws Exception {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addStreamTracerFactory(PartialFrameTracker.FACTORY)
            .addService(service())
            .build()
            .start();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
    try {
      ClientCall<ChunkCall, byte[]> call =
          channel.newCall(GrpcMethods.CHUNK_CLIENT, CallOptions.DEFAULT);
      call.start(new ClientCall.Listener<>() {}, new Metadata());
      AppendRecordProto record =
          AppendRecordProto.newBuilder().setContent(ByteString.copyFrom(new byte[BYTES])).build();
      ChunkCall message =
          ChunkCall.newBuilder().setAppend(AppendRequest.newBuilder().addRecords(record)).build();
      call.sendMessage(message);

      List<Long> sizes = await(complete);
      long length = message.getSerializedSize();
      int last = sizes.size() - 1;
      assertEquals(List.of(length, 0L, length), sizes.subList(last - 2, last + 1));
      assertTrue(sizes.get(0) < length, () -> "reported only when it was complete: " + sizes);
    } finally {
      channel.shutdownNow();
      server.shutdownNow().awaitTermination();
    }
  }
}
