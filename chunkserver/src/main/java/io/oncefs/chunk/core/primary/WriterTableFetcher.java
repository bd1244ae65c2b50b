package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.effect.AwaitedReply;
import io.oncefs.chunk.core.effect.ChunkTimer;
import io.oncefs.chunk.core.effect.Effect;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.chunk.core.effect.MasterQuery;
import io.oncefs.common.StoreId;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkRequest.FetchWriters;
import io.oncefs.protocol.MasterRequest.DescribeChunk;
import io.oncefs.protocol.ReplicaLocation;
import java.util.ArrayList;
import java.util.List;

/**
 * Fetches the writer table that a new tail inherits. It asks the predecessor's valid replicas in
 * turn, this server first, and then asks the master for their current locations. A replica that is
 * still assembling the table is asked again.
 */
final class WriterTableFetcher {
  private static final long MILLISECOND = 1_000_000;
  private static final long TIMEOUT_NANOS = 1_500 * MILLISECOND;
  private static final long LOADING_TIMEOUT_NANOS = 10_000 * MILLISECOND;
  private static final long PAUSE_NANOS = 100 * MILLISECOND;

  private final StoreId self;
  private List<ReplicaLocation> candidates = List.of();
  private ChunkDescription chunk;
  private int attempt;
  private int next;
  private boolean loading;

  WriterTableFetcher(StoreId self, ChunkDescription chunk) {
    this.self = self;
    this.chunk = chunk;
    setLocations(chunk);
  }

  /** Starts over with the replica locations that the master has reported. */
  void setLocations(ChunkDescription description) {
    chunk = description;
    next = 0;
    loading = false;
    ChunkDescription.Predecessor predecessor = description.predecessor();
    candidates = new ArrayList<>();
    if (predecessor != null) {
      predecessor.valid().stream().filter(this::isLocal).forEach(candidates::add);
      predecessor.valid().stream().filter(each -> !isLocal(each)).forEach(candidates::add);
    }
  }

  private boolean isLocal(ReplicaLocation location) {
    return location.store().equals(self);
  }

  /** Asks the next candidate. If none is left, pauses and then asks the master. */
  void askNext(Effects effects) {
    ChunkDescription.Predecessor predecessor = chunk.predecessor();
    if (predecessor == null || next == candidates.size()) {
      effects.timer(ChunkTimer.FETCH_TABLE, PAUSE_NANOS);
      return;
    }
    ReplicaLocation candidate = candidates.get(next++);
    attempt++;
    effects.add(
        new Effect.Send(
            candidate.destination(),
            new FetchWriters(predecessor.chunk(), predecessor.sealedAt()),
            loading ? LOADING_TIMEOUT_NANOS : TIMEOUT_NANOS,
            new AwaitedReply.Writers(attempt)));
    loading = false;
  }

  /** Asks the last candidate again after a pause, because it is still assembling the table. */
  void askAgain(Effects effects) {
    loading = true;
    next--;
    effects.timer(ChunkTimer.FETCH_TABLE, PAUSE_NANOS);
  }

  /** Continues after the pause. */
  void resume(Effects effects) {
    if (loading) {
      askNext(effects);
      return;
    }
    effects.add(new Effect.AskMaster(MasterQuery.DESCRIBE, new DescribeChunk(chunk.chunk())));
  }

  /** Whether this reply belongs to the latest attempt. */
  boolean isCurrent(AwaitedReply.Writers awaited) {
    return awaited.attempt() == attempt;
  }
}
