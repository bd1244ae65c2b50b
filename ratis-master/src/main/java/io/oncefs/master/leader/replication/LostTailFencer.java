package io.oncefs.master.leader.replication;

import io.oncefs.common.ChunkId;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkReply.ReplicaState;
import io.oncefs.protocol.ChunkReply.ReplicaSummary;
import io.oncefs.protocol.ChunkRequest.Fence;
import io.oncefs.protocol.Destination;
import io.oncefs.protocol.rpc.CallListener;
import io.oncefs.protocol.rpc.ChunkCalls;
import io.oncefs.runtime.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * Fences the tails that only the lost masters knew of, after a metadata restore. Appends need no
 * master, so writers would otherwise keep getting acknowledgements for data that belongs to no
 * file. Fencing one replica stops that, and removes no data.
 */
final class LostTailFencer {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final ChunkCalls calls;
  private final EventLoop loop;

  LostTailFencer(ChunkCalls calls, EventLoop loop) {
    this.calls = calls;
    this.loop = loop;
  }

  /**
   * Whether this replica belongs to such a tail. That includes a chunk that the restored tables
   * show as planned, because the lost masters may have opened it. If it is opened only now, it is
   * sealed like any other chunk.
   */
  static boolean isLostTail(ChunkIndex index, ReplicaSummary replica) {
    return replica.state() == ReplicaState.OPEN
        && index.isRestored(replica.chunk())
        && index.row(replica.chunk()) == null;
  }

  /**
   * Fences a replica.
   *
   * @param failed runs on the event loop if the replica may still vote
   */
  void fence(ServerRow server, ChunkId chunk, Runnable failed) {
    calls.call(
        new Destination(server.store(), server.address()),
        new Fence(chunk),
        TIMEOUT_NANOS,
        CallListener.of(
            reply -> {
              if (!cannotVote(reply)) {
                loop.execute(failed);
              }
            },
            (failure, detail) -> loop.execute(failed)));
  }

  private static boolean cannotVote(ChunkReply reply) {
    return reply instanceof ChunkReply.Fenced
        || (reply instanceof ChunkReply.Refused refused && refused.code() == Code.CORRUPT);
  }
}
