package io.oncefs.master.policy;

import io.oncefs.common.Backoff;
import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Remembers which chunkservers failed to copy a chunk, so that others are tried for a while. The
 * backoff doubles with each failure.
 *
 * <p>A chunkserver that failed on one chunk may still copy others, because the fault may lie with
 * the chunk. One that failed on several chunks, with no success since, is avoided for all chunks.
 * Chunks that no chunkserver could copy do not count towards that, because a few damaged chunks
 * would otherwise stop all copying. Losing this state costs only a few futile copy orders.
 */
public final class CopyFailures {
  private static final long FIRST_NANOS = 10_000_000_000L;
  private static final long LONGEST_NANOS = 64 * FIRST_NANOS;
  private static final int COPIES_MAX = 10_000;
  private static final int STREAK_LENGTH = 2;

  private final Map<Copy, Pause> copies = new LinkedHashMap<>();
  private final Map<StoreId, Streak> streaks = new HashMap<>();

  private record Copy(StoreId store, ChunkId chunk) {}

  private record Pause(long untilNanos, long nanos) {
    static final Pause NONE = new Pause(0, 0);

    boolean isOver(long nowNanos) {
      return nanos == 0 || nowNanos - untilNanos >= 0;
    }

    /**
     * Returns the backoff after another failure. A failure during the backoff does not double it.
     */
    Pause next(long nowNanos) {
      long length = isOver(nowNanos) ? Backoff.after(nanos, FIRST_NANOS, LONGEST_NANOS) : nanos;
      return new Pause(nowNanos + length, length);
    }
  }

  /** Holds the first few chunks that a store has failed to copy since its last success. */
  private static final class Streak {
    private final Set<ChunkId> chunks = new HashSet<>();
    private Pause backoff = Pause.NONE;
  }

  /** Records that the store failed to copy a chunk that has a readable replica. */
  public void failed(StoreId store, ChunkId chunk, long nowNanos) {
    failedWithoutSource(store, chunk, nowNanos);
    Streak streak = streaks.computeIfAbsent(store, each -> new Streak());
    if (streak.chunks.size() < STREAK_LENGTH) {
      streak.chunks.add(chunk);
    }
    if (streak.chunks.size() >= STREAK_LENGTH) {
      streak.backoff = streak.backoff.next(nowNanos);
    }
  }

  /** Records that the store failed to copy a chunk that may have no readable replica. */
  public void failedWithoutSource(StoreId store, ChunkId chunk, long nowNanos) {
    Copy copy = new Copy(store, chunk);
    Pause before = copies.remove(copy);
    if (copies.size() >= COPIES_MAX) {
      copies.remove(copies.keySet().iterator().next());
    }
    copies.put(copy, (before == null ? Pause.NONE : before).next(nowNanos));
  }

  /** Records a successful copy, which ends the store's backoff for all chunks. */
  public void copied(StoreId store) {
    streaks.remove(store);
  }

  /** Whether this copy may be ordered on this store now. */
  public boolean mayTake(StoreId store, ChunkId chunk, long nowNanos) {
    Streak streak = streaks.get(store);
    Pause backoff = copies.getOrDefault(new Copy(store, chunk), Pause.NONE);
    return (streak == null || streak.backoff.isOver(nowNanos)) && backoff.isOver(nowNanos);
  }

  /** Forgets all failures. */
  public void clear() {
    copies.clear();
    streaks.clear();
  }
}
