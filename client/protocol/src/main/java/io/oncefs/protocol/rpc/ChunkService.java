package io.oncefs.protocol.rpc;

import io.oncefs.common.StoreId;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import java.util.function.Consumer;

/** Answers for a chunkserver: the other end of {@link ChunkCalls}. */
public interface ChunkService {
  /**
   * Takes a request without blocking. The answer is given once, on any thread, maybe before this
   * returns; maybe never, if the process ends first.
   *
   * @param target the store the caller means
   */
  void handle(
      CallContext caller, StoreId target, ChunkRequest request, Consumer<ChunkReply> answer);

  /** The same for a read by somebody who can send bytes right from a file. */
  default void read(
      CallContext caller, StoreId target, ChunkRequest.Read request, ReadAnswer answer) {
    handle(caller, target, request, answer);
  }
}
