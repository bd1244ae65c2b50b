package io.oncefs.chunk.engine;

import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.rpc.CallListener;
import java.util.function.Consumer;

/** Ignores all effects of a shard, except that it runs deferred tasks immediately. */
public class NoOpEffectSink implements EffectSink {
  @Override
  public void send(
      Destination to, ChunkRequest request, long timeoutNanos, CallListener<ChunkReply> listener) {}

  @Override
  public void afterReading(Runnable task) {
    task.run();
  }

  @Override
  public void askMaster(MasterRequest request, Consumer<MasterReply> answer) {}

  @Override
  public void reportDamage(ChunkId chunk) {}

  @Override
  public void reportIntact(ChunkId chunk) {}

  @Override
  public void openLocally(ChunkDescription description) {}
}
