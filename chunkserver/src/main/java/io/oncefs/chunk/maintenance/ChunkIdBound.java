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
  /** How many ids the masters may issue before this server learns of any of them. */
  public static final long AHEAD_MAX = 1 << 16;

  private final LeaderClient leader;
  private final AtomicLong highest = new AtomicLong();
  private final AtomicBoolean lookupPending = new AtomicBoolean();

  public ChunkIdBound(LeaderClient leader) {
    this.leader = leader;
  }

  /** Notes an id that the masters have reached. */
  public void observe(long id) {
    highest.accumulateAndGet(id, Math::max);
  }

  /**
   * Whether the masters may have issued this id. Halfway to the limit it asks them, one request at
   * a time. Their floor alone is not enough, because it stays at the oldest open chunk.
   */
  public boolean isPlausible(ChunkId chunk) {
    long ahead = chunk.value() - highest.get();
    if (ahead > AHEAD_MAX / 2 && lookupPending.compareAndSet(false, true)) {
      leader.ask(new DescribeChunk(chunk), this::onReply);
    }
    return ahead <= AHEAD_MAX;
  }

  private void onReply(MasterReply reply) {
    if (reply instanceof MasterReply.Chunk known) {
      observe(known.chunk().description().chunk().value());
    }
    lookupPending.set(false);
  }
}
