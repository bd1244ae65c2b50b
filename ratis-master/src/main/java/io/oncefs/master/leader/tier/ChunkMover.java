package io.oncefs.master.leader.tier;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.common.ChunkId;
import io.oncefs.master.policy.StorageGoal;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Runs a bounded number of moves at a time, and at most one for each chunk. */
final class ChunkMover {
  private static final int QUEUED_MAX = 1_000;
  private static final int MOVES_PER_SERVER = 2;
  private static final int MOVES_MAX = 64;

  /**
   * Many moves end at once, for example while their tier fails, and must not hold up the master's
   * loop.
   */
  private static final int STARTS_PER_TICK = 100;

  private final TierContext context;
  private final KeyMonitor keys;

  /** The waiting chunks, each with whether its image must be checked. */
  private final Map<ChunkId, Boolean> queued = new LinkedHashMap<>();

  private final Set<ChunkId> running = new HashSet<>();
  private int movesMax;
  private int startsLeft;
  private boolean starting;

  ChunkMover(TierContext context, KeyMonitor keys) {
    this.context = context;
    this.keys = keys;
  }

  /**
   * Queues a chunk, unless the queue is full. Checks get half of it, so that many damaged images do
   * not keep other chunks from moving.
   */
  void add(ChunkId chunk, boolean check) {
    if (queued.size() < (check ? QUEUED_MAX / 2 : QUEUED_MAX)
        && (check || !running.contains(chunk))) {
      queued.merge(chunk, check, Boolean::logicalOr);
    }
  }

  /** Whether the queue is at most half full, so that a faster scan would not overflow it. */
  boolean hasRoom() {
    return queued.size() <= QUEUED_MAX / 2;
  }

  void tick() {
    if (!queued.isEmpty()) {
      movesMax = Math.min(MOVES_MAX, MOVES_PER_SERVER * context.liveServers().size());
    }
    startsLeft = STARTS_PER_TICK;
    startQueued();
  }

  private void startQueued() {
    if (starting) {
      return;
    }
    starting = true;
    while (running.size() < movesMax && startsLeft > 0) {
      ChunkId next =
          queued.keySet().stream().filter(each -> !running.contains(each)).findFirst().orElse(null);
      if (next == null) {
        break;
      }
      startsLeft--;
      start(next, Objects.requireNonNull(queued.remove(next)));
    }
    starting = false;
  }

  private void start(ChunkId chunk, boolean check) {
    ChunkMove.State state =
        context.read(rows ->
            ChunkMove.State.of(
                rows,
                new StorageGoal(rows, context.clusterTimeMillis()),
                tier -> !context.dangerOf(tier).isEmpty(),
                chunk));
    if (state != null && !state.row().isOpen()) {
      running.add(chunk);
      new ChunkMove(
              context,
              keys,
              state,
              () -> {
                invariant(running.remove(chunk), "the move of %s has ended twice", chunk);
                startQueued();
              })
          .start(check);
    }
  }
}
