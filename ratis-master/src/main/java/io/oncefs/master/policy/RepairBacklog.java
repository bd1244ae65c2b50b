package io.oncefs.master.policy;

import io.oncefs.common.ChunkId;
import io.oncefs.master.policy.ReplicaNeed.Copies;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds chunks that need re-replication until there is capacity to copy them. It keeps only the
 * most urgent ones.
 */
final class RepairBacklog {
  private static final int CHUNKS_MAX = 10_000;

  /** After so many that have to wait a walk ends: each costs a look at every server. */
  private static final int PASSED_MAX = 250;

  private static final Comparator<Need> ORDER =
      Comparator.comparing(Need::copies, Copies.WORST_FIRST).thenComparing(Need::turn);

  private final Map<ChunkId, Need> needs = new HashMap<>();
  private final NavigableSet<Need> worstFirst = new TreeSet<>(ORDER);
  private long turns;

  /** Where the last offer ended, if there were more. */
  private @Nullable Need reached;

  /**
   * What is remembered of a chunk.
   *
   * @param turn no other has the same: of those that are as badly off the lowest comes first
   */
  private record Need(ChunkId chunk, Copies copies, long turn) {}

  /** Keeps in mind that it is in need of copies, or that it is not. */
  void remember(ChunkId chunk, ReplicaNeed need) {
    Need known = needs.get(chunk);
    if (!(need instanceof Copies copies)) {
      remove(chunk);
    } else if (known == null || !known.copies.equals(copies)) {
      put(chunk, copies);
    }
  }

  private void put(ChunkId chunk, Copies copies) {
    remove(chunk);
    Need need = new Need(chunk, copies, turns++);
    needs.put(chunk, need);
    worstFirst.add(need);
    if (needs.size() > CHUNKS_MAX) {
      remove(worstFirst.last().chunk);
    }
  }

  private void remove(ChunkId chunk) {
    Need known = needs.remove(chunk);
    if (known != null) {
      worstFirst.remove(known);
    }
  }

  /** So many more can be remembered without forgetting others. */
  int room() {
    return CHUNKS_MAX - needs.size();
  }

  int size() {
    return needs.size();
  }

  /** Whether any of them is known to have a good replica left that could be copied. */
  boolean isUrgent() {
    return !worstFirst.isEmpty() && worstFirst.first().copies.left() > 0;
  }

  /**
   * Offers chunks, the worst off first, and forgets those that are taken. If many have to wait it
   * goes on where the last offer ended, for as many more: so they hide none behind them.
   */
  void offer(Predicate<ChunkId> taken, BooleanSupplier enough) {
    Need next = walk(worstFirst.isEmpty() ? null : worstFirst.first(), taken, enough);
    if (next != null && reached != null && ORDER.compare(reached, next) > 0) {
      next = worstFirst.ceiling(reached);
    }
    reached = walk(next, taken, enough);
  }

  /** Returns the first one that it did not come to. */
  private @Nullable Need walk(
      @Nullable Need first, Predicate<ChunkId> taken, BooleanSupplier enough) {
    Need next = first;
    int passed = 0;
    while (next != null && passed < PASSED_MAX && !enough.getAsBoolean()) {
      if (taken.test(next.chunk)) {
        remove(next.chunk);
      } else {
        passed++;
      }
      next = worstFirst.higher(next);
    }
    return next;
  }
}
