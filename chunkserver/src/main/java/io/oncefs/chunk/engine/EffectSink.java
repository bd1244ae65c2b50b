package io.oncefs.chunk.engine;

import io.oncefs.common.ChunkId;
import io.oncefs.protocol.CallListener;
import io.oncefs.protocol.ChunkCalls;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import java.util.function.Consumer;

/** Carries out the effects that leave a shard. No method blocks. */
public interface EffectSink {
  /** Asks a chunkserver; it may be this one. */
  void send(
      Destination to, ChunkRequest request, long timeoutNanos, CallListener<ChunkReply> listener);

  /** As {@link ChunkCalls#afterReading}. */
  void afterReading(Runnable task);

  /** Asks the master's leader until there is an answer. */
  void askMaster(MasterRequest request, Consumer<MasterReply> answer);

  /** A replica does not read well; from any thread, maybe again and again. */
  void damaged(ChunkId chunk);

  /** All of a replica was read, and is what was decided; from any thread. */
  void whole(ChunkId chunk);

  /** A chunk was logged whose primary is this server. */
  void openHere(ChunkDescription description);
}
