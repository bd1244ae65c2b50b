package io.oncefs.chunk.core.primary;

import io.oncefs.chunk.core.context.Refusals;
import io.oncefs.chunk.core.effect.ChunkTimer;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.common.ChunkId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Holds requests that cannot be admitted yet. A request that waits too long is told to retry, so
 * that its client does not take the server for dead. They count against the shard's queue limits.
 */
final class DeferredRequests {
  private final ChunkId chunk;
  private final long tellNanos;
  private final PrimaryTimers timers;
  private List<Kept> kept = new ArrayList<>();
  private long sinceNanos;

  /** So many of them were there when the timer ran out last: it began for others, maybe. */
  private int old;

  /** A request, and who waits for its answer. */
  record Kept(ChunkRequest request, Consumer<ChunkReply> answer) {}

  /**
   * @param tellNanos after this long at least, and twice that at most
   */
  DeferredRequests(ChunkId chunk, long tellNanos, PrimaryTimers timers) {
    this.chunk = chunk;
    this.tellNanos = tellNanos;
    this.timers = timers;
  }

  void keep(ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (kept.isEmpty()) {
      sinceNanos = now;
    }
    kept.add(new Kept(request, answer));
    timers.start(ChunkTimer.KEPT, tellNanos, effects);
  }

  boolean isEmpty() {
    return kept.isEmpty();
  }

  /** Since when somebody has waited. */
  long sinceNanos() {
    return sinceNanos;
  }

  /** All of them, in the order they came; none is kept any more. */
  List<Kept> take() {
    List<Kept> taken = kept;
    kept = new ArrayList<>();
    old = 0;
    return taken;
  }

  /** The timer ran out: has those ask again that have waited for long. */
  void tell(Effects effects) {
    List<Kept> late = kept.subList(0, old);
    late.forEach(each -> effects.reply(each.answer(), Refusals.busy(chunk)));
    late.clear();
    old = kept.size();
    if (old > 0) {
      timers.start(ChunkTimer.KEPT, tellNanos, effects);
    }
  }
}
