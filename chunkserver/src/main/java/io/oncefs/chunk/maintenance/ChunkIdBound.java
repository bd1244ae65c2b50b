package io.oncefs.chunk.maintenance;

import io.oncefs.common.ChunkId;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.DescribeChunk;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Rejects chunk ids that the masters cannot have issued yet, because a fence or replica of a
 * made-up id would be stored forever. Ids count up, so the bound follows the highest known id. The
 * masters are asked about an id far beyond it. Thread-safe.
 */
public final class ChunkIdBound {
  /** Ids that are given before this server hears of any of them. */
  public static final long AHEAD_MAX = 1 << 16;

  private final LeaderClient leader;
  private final AtomicLong highest = new AtomicLong();
  private final AtomicBoolean asking = new AtomicBoolean();

  public ChunkIdBound(LeaderClient leader) {
    this.leader = leader;
  }

  /** A master has given this id, or will give no other before it. */
  public void heardOf(long id) {
    highest.accumulateAndGet(id, Math::max);
  }

  /**
   * Whether there may be such a chunk. The masters are asked, about one at a time, half way to
   * where there may not: their floor stays where the oldest open chunk is, and nobody is to be
   * refused for that.
   */
  public boolean mayBeGiven(ChunkId chunk) {
    long ahead = chunk.value() - highest.get();
    if (ahead > AHEAD_MAX / 2 && asking.compareAndSet(false, true)) {
      leader.ask(new DescribeChunk(chunk), this::told);
    }
    return ahead <= AHEAD_MAX;
  }

  private void told(MasterReply reply) {
    if (reply instanceof MasterReply.Chunk known) {
      heardOf(known.chunk().description().chunk().value());
    }
    asking.set(false);
  }
}
