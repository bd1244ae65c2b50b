package io.oncefs.protocol.rpc;

import io.oncefs.common.StoreId;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import java.util.function.Consumer;

/** Handles a chunkserver's requests. It is the other end of {@link ChunkCalls}. */
public interface ChunkService {
  /**
   * Handles a request without blocking. The reply is given once, on any thread, and possibly before
   * this returns. It may never be given if the process ends.
   *
   * @param target the store that the caller addresses
   */
  void handle(
      CallContext caller, StoreId target, ChunkRequest request, Consumer<ChunkReply> answer);

  /** Handles a read for a transport that can send bytes directly from a file. */
  default void read(
      CallContext caller, StoreId target, ChunkRequest.Read request, ReadAnswer answer) {
    handle(caller, target, request, answer);
  }
}
