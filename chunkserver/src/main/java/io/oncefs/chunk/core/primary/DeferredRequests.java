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
  private final long timeoutNanos;
  private final PrimaryTimers timers;
  private List<Entry> requests = new ArrayList<>();
  private long sinceNanos;

  /** How many requests were already waiting when the timer last expired. */
  private int overdueCount;

  /** A request and the callback for its reply. */
  record Entry(ChunkRequest request, Consumer<ChunkReply> answer) {}

  /**
   * @param timeoutNanos a request is told to retry after between one and two times this long
   */
  DeferredRequests(ChunkId chunk, long timeoutNanos, PrimaryTimers timers) {
    this.chunk = chunk;
    this.timeoutNanos = timeoutNanos;
    this.timers = timers;
  }

  void add(ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (requests.isEmpty()) {
      sinceNanos = now;
    }
    requests.add(new Entry(request, answer));
    timers.start(ChunkTimer.DEFERRED_TIMEOUT, timeoutNanos, effects);
  }

  boolean isEmpty() {
    return requests.isEmpty();
  }

  /** Returns the time since which requests have been waiting without a break. */
  long sinceNanos() {
    return sinceNanos;
  }

  /** Removes and returns all requests, in order of arrival. */
  List<Entry> take() {
    List<Entry> taken = requests;
    requests = new ArrayList<>();
    overdueCount = 0;
    return taken;
  }

  /** Tells the requests that have waited for a whole timer period to retry. */
  void onTimeout(Effects effects) {
    List<Entry> overdue = requests.subList(0, overdueCount);
    overdue.forEach(each -> effects.reply(each.answer(), Refusals.busy(chunk)));
    overdue.clear();
    overdueCount = requests.size();
    if (overdueCount > 0) {
      timers.start(ChunkTimer.DEFERRED_TIMEOUT, timeoutNanos, effects);
    }
  }
}
