package io.oncefs.wire.client;

import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.Lane;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.wire.Network;
import io.oncefs.wire.proto.ChunkCall;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends bulk data over connections to the bulk ports, one for each destination and lane. The first
 * large call opens a connection in the background, and so does a busy lane of small appends or
 * prepares, because the frames cost less than gRPC. Calls use gRPC until it is ready, and whenever
 * there is none.
 *
 * <p>Reads may overtake each other, so only the large ones use the connection. Appends and prepares
 * must stay in order, so their whole lane moves. The last call over gRPC is then a barrier: an
 * empty call, which a server refuses after it has dispatched all earlier ones. The connection sends
 * nothing before that refusal has arrived.
 */
final class BulkConnectionPool {
  /** A smaller call is not worth a connection. */
  private static final int LARGE_BYTES = 128 << 10;

  /** This many smaller calls are worth one too. */
  private static final int BUSY_CALLS = 1_000;

  private static final long BARRIER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Network network;
  private final BiConsumer<LaneKey, PendingCall<ChunkCall, ChunkReply>> grpc;
  private final LongSupplier ids;
  private final Map<LaneKey, BulkConnection> connections = new ConcurrentHashMap<>();

  /** The calls of each lane since it last had a connection. */
  private final Map<LaneKey, Integer> smallCalls = new ConcurrentHashMap<>();

  private volatile boolean closed;

  /**
   * @param grpc sends a call over gRPC, and runs no listener before it returns
   * @param ids returns an unused id for a call
   */
  BulkConnectionPool(
      Network network,
      BiConsumer<LaneKey, PendingCall<ChunkCall, ChunkReply>> grpc,
      LongSupplier ids) {
    this.network = network;
    this.grpc = grpc;
    this.ids = ids;
  }

  /** Sends a call over its lane's connection, or else over gRPC. */
  void send(LaneKey key, ChunkRequest request, PendingCall<ChunkCall, ChunkReply> call) {
    boolean large = isLarge(request, call);
    if (key.lane() == Lane.CONTROL || (key.lane() == Lane.READ && !large)) {
      grpc.accept(key, call);
      return;
    }
    // The map locks the key meanwhile, so no call can slip in behind a barrier.
    BulkConnection used =
        connections.compute(
            key,
            (same, connection) ->
                connection != null && connection.offer(call, request)
                    ? connection
                    : sendOverGrpc(key, call, large, connection));
    if (closed && used != null) {
      used.end("this client is closed");
    }
  }

  private static boolean isLarge(ChunkRequest request, PendingCall<ChunkCall, ChunkReply> call) {
    if (request instanceof ChunkRequest.Read read) {
      return read.max() >= LARGE_BYTES && read.waitMillis() == 0;
    }
    return (request instanceof ChunkRequest.FetchBatches fetch ? fetch.maxBytes() : call.bytes())
        >= LARGE_BYTES;
  }

  /** Returns the connection for the lane's next call, or null if it needs none. */
  private @Nullable BulkConnection sendOverGrpc(
      LaneKey key,
      PendingCall<ChunkCall, ChunkReply> call,
      boolean large,
      @Nullable BulkConnection connection) {
    grpc.accept(key, call);
    if (connection == null || connection.isReplaceable()) {
      return (large || smallCalls.merge(key, 1, Integer::sum) >= BUSY_CALLS) && !closed
          ? open(key)
          : null;
    }
    if (connection.startHolding()) {
      grpc.accept(key, barrier(connection));
    }
    return connection;
  }

  private BulkConnection open(LaneKey key) {
    smallCalls.remove(key);
    network.loop().execute(() -> connections.values().removeIf(BulkConnection::isReplaceable));
    return BulkConnection.open(network, key.to().address(), key.lane());
  }

  private PendingCall<ChunkCall, ChunkReply> barrier(BulkConnection holding) {
    ChunkCall empty = ChunkCall.newBuilder().setId(ids.getAsLong()).build();
    return new PendingCall<>(
        empty.getId(),
        empty,
        empty.getSerializedSize(),
        network.host().clock().nanos() + BARRIER_TIMEOUT_NANOS,
        CallListener.of(
            reply -> {
              // Any other refusal comes from this process, which has not sent the barrier.
              if (reply instanceof Refused refused && refused.code() == Refused.Code.INVALID) {
                holding.release();
              } else {
                holding.end("it is not keeping up");
              }
            },
            (failure, detail) -> holding.end(detail)));
  }

  /** Closes all connections, and fails their pending calls. */
  void close() {
    closed = true;
    connections.values().forEach(each -> each.end("this client is closed"));
  }
}
