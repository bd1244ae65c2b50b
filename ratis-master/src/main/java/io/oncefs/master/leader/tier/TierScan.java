package io.oncefs.master.leader.tier;

import io.oncefs.common.ChunkId;
import io.oncefs.master.context.CatchUp;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.tiers.TierIndex;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.TierRow;
import io.oncefs.master.policy.StorageGoal;
import io.oncefs.master.tables.Cursor;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.tier.Tier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Visits all chunks in repeated rounds, a few in each step. It queues those that must move, and
 * adds up the backlog.
 */
final class TierScan {
  /** The rows of one step, which takes a few milliseconds. */
  private static final int ROWS_PER_STEP = 300;

  private static final int TAILS_PER_STEP = 32;
  private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final TierContext context;
  private final ChunkMover mover;
  private final TailRetirement tails;
  private final CatchUp catchUp;
  private @Nullable ChunkId next;
  private long startNanos;
  private long dueNanos;
  private long recheckDueNanos;

  /**
   * Whether this round checks the damaged images again, because an operator may have restored them.
   */
  private boolean rechecking;

  private Totals partial = new Totals();
  private @Nullable Totals totals;

  private static final class Totals {
    private final Map<String, Long> backlogBytes = new HashMap<>();
    private final Set<String> destinations = new HashSet<>();
    private final Map<String, Set<String>> keys = new HashMap<>();
    private final Set<String> lackingKey = new HashSet<>();
    private final Set<String> withheld = new HashSet<>();
    private long replicatedBytes;
    private boolean undescribed;

    /** {@link TierContext#adoptions} when the round began. */
    private long adoptions;
  }

  TierScan(TierContext context, ChunkMover mover, TailRetirement tails) {
    this.context = context;
    this.mover = mover;
    this.tails = tails;
    this.catchUp = context.catchUp(() -> next != null, mover::hasRoom, this::advance);
    this.dueNanos = context.nanos();
    this.recheckDueNanos = dueNanos;
  }

  /** Returns the size of the chunks that had to move into or out of a tier in the last round. */
  long backlogBytes(String tier) {
    return totals == null ? 0 : totals.backlogBytes.getOrDefault(tier, 0L);
  }

  /** Whether the last round found a chunk that belongs in the tier and has to be uploaded. */
  boolean isDestination(String tier) {
    return totals == null
        || totals.destinations.contains(tier)
        || partial.destinations.contains(tier);
  }

  /**
   * Returns the size of the sealed chunks with replicas in the last round, or -1 before it ends.
   */
  long replicatedBytes() {
    return totals == null ? -1 : totals.replicatedBytes;
  }

  /**
   * Whether the last round found a chunk that belongs in the tier, and whose key no longer exists.
   */
  boolean lacksKey(String tier) {
    return totals != null && totals.lackingKey.contains(tier);
  }

  /** Whether the last round kept a chunk out of the tier, which would endanger it. */
  boolean hasWithheld(String tier) {
    return totals != null && totals.withheld.contains(tier);
  }

  /** Returns the names of the keys that the last round found in a tier. */
  List<String> keysIn(String tier) {
    return totals == null ? List.of() : List.copyOf(totals.keys.getOrDefault(tier, Set.of()));
  }

  /** Whether the encoding of every image is known to be recorded. */
  boolean hasDescribedAll() {
    return totals != null && !totals.undescribed && totals.adoptions == context.adoptions();
  }

  void tick() {
    catchUp.tick();
    long now = context.nanos();
    if (next == null && now - dueNanos >= 0) {
      next = new ChunkId(1);
      partial = new Totals();
      partial.adoptions = context.adoptions();
      startNanos = now;
      rechecking = now - recheckDueNanos >= 0;
      if (rechecking) {
        recheckDueNanos = now + RECHECK_NANOS;
      }
    }
    if (next != null) {
      advance();
    }
  }

  private void advance() {
    long now = context.nanos();
    context.read(this::step).forEach(Runnable::run);
    if (next == null) {
      totals = partial;
      dueNanos = now + Math.max(PAUSE_NANOS_MIN, now - startNanos);
    }
  }

  /** Returns the actions on tails, which must run outside the view of the tables. */
  private List<Runnable> step(RowSource rows) {
    StorageGoal goals = new StorageGoal(rows, context.clusterTimeMillis());
    ChunkIndex index = new ChunkIndex(rows);
    TierIndex tiers = new TierIndex(rows);
    long minBytes =
        tiers.tiers().stream().mapToLong(each -> each.tier().minChunkBytes()).min().orElse(1);
    List<Tier> dangerous =
        tiers.tiers().stream()
            .map(TierRow::tier)
            .filter(each -> !context.dangerOf(each).isEmpty())
            .toList();
    List<Runnable> actions = new ArrayList<>();
    try (Cursor<ChunkId, ChunkRow> cursor = rows.rows(ChunkTables.CHUNKS).scan(next, null)) {
      for (int scanned = 0; cursor.next(); scanned++) {
        ChunkRow row = cursor.value();
        if (scanned + goals.lookups() >= ROWS_PER_STEP || actions.size() >= TAILS_PER_STEP) {
          next = row.id();
          return actions;
        }
        if (row.isFragment()) {
          continue;
        }
        partial.replicatedBytes += row.replicas().isEmpty() ? 0 : row.sealedLength();
        boolean movable =
            row.sealedLength() >= minBytes
                || tiers.image(row.id()) != null
                || tiers.upload(row.id()) != null;
        if (movable) {
          visit(ChunkMove.State.of(rows, goals, dangerous::contains, row.id()));
        }
        Runnable action =
            row.isOpen() || (movable && index.holdsWriterTable(row))
                ? tails.next(rows, goals, row)
                : null;
        if (action != null) {
          actions.add(action);
        }
      }
    }
    next = null;
    return actions;
  }

  private void visit(ChunkMove.@Nullable State state) {
    if (state == null) {
      return;
    }
    ChunkRow row = state.row();
    Tier pending = state.pendingTier();
    Tier goal = state.goal();
    if (pending != null) {
      partial.backlogBytes.merge(pending.name(), row.sealedLength(), Long::sum);
      if (goal != null) {
        (state.encoding() == null ? partial.lackingKey : partial.destinations).add(goal.name());
      }
    }
    Tier withheld = state.withheld();
    if (withheld != null) {
      partial.withheld.add(withheld.name());
    }
    boolean check = rechecking && state.damaged();
    ImageLocation image = state.image();
    if (image != null && image.encoding().key() != null) {
      partial
          .keys
          .computeIfAbsent(image.tier().name(), tier -> new TreeSet<>())
          .add(image.encoding().keyName());
    }
    partial.undescribed |= state.undescribed();
    if (pending != null
        || check
        || (state.undescribed() && !state.damaged())
        || state.upload() != null) {
      mover.add(row.id(), check);
    }
  }
}
