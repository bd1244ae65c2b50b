package io.oncefs.chunk.engine;

import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.ChunkCalls;
import java.util.function.Consumer;

/** Carries out the effects that leave a shard. No method blocks. */
public interface EffectSink {
  /** Sends a request to a chunkserver, which may be this one. */
  void send(
      Destination to, ChunkRequest request, long timeoutNanos, CallListener<ChunkReply> listener);

  /** See {@link ChunkCalls#afterReading}. */
  void afterReading(Runnable task);

  /** Sends a request to the leading master, and retries until there is a reply. */
  void askMaster(MasterRequest request, Consumer<MasterReply> answer);

  /** Reports a damaged replica. It may be called repeatedly, on any thread. */
  void reportDamage(ChunkId chunk);

  /** Reports that a replica was read completely and matches its seal. Any thread may call it. */
  void reportIntact(ChunkId chunk);

  /** Starts a new chunk whose primary is this server. */
  void openLocally(ChunkDescription description);
}
