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
  private static final long ANSWER_NANOS = 1_500 * MILLISECOND;
  private static final long IN_HAND_NANOS = 10_000 * MILLISECOND;
  private static final long PAUSE_NANOS = 100 * MILLISECOND;

  private final StoreId self;
  private List<ReplicaLocation> candidates = List.of();
  private ChunkDescription chunk;
  private int attempt;
  private int next;
  private boolean inHand;

  WriterTableFetcher(StoreId self, ChunkDescription chunk) {
    this.self = self;
    this.chunk = chunk;
    located(chunk);
  }

  /** The master has said where the replicas are. */
  void located(ChunkDescription description) {
    chunk = description;
    next = 0;
    inHand = false;
    ChunkDescription.Predecessor predecessor = description.predecessor();
    candidates = new ArrayList<>();
    if (predecessor != null) {
      predecessor.valid().stream().filter(this::isHere).forEach(candidates::add);
      predecessor.valid().stream().filter(each -> !isHere(each)).forEach(candidates::add);
    }
  }

  private boolean isHere(ReplicaLocation location) {
    return location.store().equals(self);
  }

  /** Asks the next candidate; or, when there is none left, pauses before it asks the master. */
  void ask(Effects effects) {
    ChunkDescription.Predecessor predecessor = chunk.predecessor();
    if (predecessor == null || next == candidates.size()) {
      effects.timer(ChunkTimer.TABLE, PAUSE_NANOS);
      return;
    }
    ReplicaLocation candidate = candidates.get(next++);
    attempt++;
    effects.add(
        new Effect.Send(
            candidate.destination(),
            new FetchWriters(predecessor.chunk(), predecessor.sealedAt()),
            inHand ? IN_HAND_NANOS : ANSWER_NANOS,
            new AwaitedReply.Writers(attempt)));
    inHand = false;
  }

  /** The candidate asked last has the table in hand: it is asked again after a pause. */
  void askAgain(Effects effects) {
    inHand = true;
    next--;
    effects.timer(ChunkTimer.TABLE, PAUSE_NANOS);
  }

  /** The pause is over. */
  void goOn(Effects effects) {
    if (inHand) {
      ask(effects);
      return;
    }
    effects.add(new Effect.AskMaster(MasterQuery.DESCRIBE, new DescribeChunk(chunk.chunk())));
  }

  /** Whether this answer belongs to the last question. */
  boolean isCurrent(AwaitedReply.Writers awaited) {
    return awaited.attempt() == attempt;
  }
}
