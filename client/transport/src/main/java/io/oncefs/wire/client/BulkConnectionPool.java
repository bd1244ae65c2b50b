package io.oncefs.wire.client;

import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.Read;
import io.oncefs.wire.Network;
import io.oncefs.wire.proto.ChunkCall;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds a client's large-read connections, one per chunkserver. They are opened in the background,
 * and reads use gRPC until then.
 */
final class BulkConnectionPool {
  /** A smaller read is not worth a connection. */
  private static final int READ_BYTES_MIN = 128 << 10;

  private final Network network;
  private final Map<String, BulkConnection> byAddress = new ConcurrentHashMap<>();
  private boolean closed;

  BulkConnectionPool(Network network) {
    this.network = network;
  }

  /** Sends the call if it is a large read and a connection is ready, and returns whether it did. */
  boolean offer(String address, ChunkRequest request, PendingCall<ChunkCall, ChunkReply> call) {
    if (!(request instanceof Read read) || read.max() < READ_BYTES_MIN || read.waitMillis() > 0) {
      return false;
    }
    BulkConnection connection = byAddress.get(address);
    if (connection != null && connection.offer(call)) {
      return true;
    }
    if (connection == null || connection.isReplaceable()) {
      open(address);
    }
    return false;
  }

  private synchronized void open(String address) {
    if (!closed) {
      byAddress.values().removeIf(BulkConnection::isReplaceable);
      byAddress.computeIfAbsent(address, to -> BulkConnection.open(network, to));
    }
  }

  /** Closes all connections, and fails their pending calls. */
  synchronized void close() {
    closed = true;
    byAddress.values().forEach(each -> each.end("this client is closed"));
  }
}
