package io.oncefs.master.core.chunks;

import io.oncefs.common.ChunkId;
import io.oncefs.common.StoreId;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.Keys;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.tables.Cursor;
import io.oncefs.master.tables.KeyCodecs;
import io.oncefs.master.tables.Table;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.RangeDigests;
import io.oncefs.protocol.cluster.FeatureLevel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@linkplain RangeDigests digests} of each store's valid replicas, so that the census
 * need not read the replicas of a range that agrees.
 *
 * <p>The digests are derived from the chunk rows, from feature level 9 on. They cover the chunks
 * below {@link Counter#DIGESTED_TO}. After the level is raised, the leader extends that bound in
 * steps until they are complete.
 */
public final class ReplicaDigests {
  /** The chunks that one log entry adds to the digests. */
  public static final int STEP_ROWS = 1_000;

  /** The bound of complete digests. It is above every chunk id, and fits into a counter. */
  private static final long COMPLETE = RangeDigests.firstIn(RangeDigests.NO_END);

  private static final TableSpec<RangeKey, Long> TABLE =
      new TableSpec<>(
          "replica-digests",
          KeyCodecs.pair(
              Keys.STORE,
              KeyCodecs.unsignedLong(),
              RangeKey::new,
              RangeKey::store,
              RangeKey::range),
          Keys.NUMBER);

  private record RangeKey(StoreId store, long range) {}

  private final Table<RangeKey, Long> digests;
  private final Table<ChunkId, ChunkRow> chunks;
  private final Counters counters;

  public ReplicaDigests(TableSource tables, Counters counters) {
    this.digests = tables.table(TABLE);
    this.chunks = tables.table(ChunkTables.CHUNKS);
    this.counters = counters;
  }

  /** Whether the digests cover all chunks. */
  public static boolean areComplete(RowSource rows) {
    return Counters.read(rows, Counter.DIGESTED_TO) == COMPLETE;
  }

  /** Returns at most {@code max} of a store's digests by range, without those of empty ranges. */
  public static SortedMap<Long, Long> of(
      RowSource rows, StoreId store, long fromRange, long endRange, int max) {
    SortedMap<Long, Long> found = new TreeMap<>();
    try (Cursor<RangeKey, Long> cursor =
        rows.rows(TABLE).scan(new RangeKey(store, fromRange), new RangeKey(store, endRange))) {
      while (found.size() < max && cursor.next()) {
        found.put(cursor.key().range(), cursor.value());
      }
    }
    return found;
  }

  /** Follows a change of a chunk's seal decision, which is null for an open or absent chunk. */
  public void update(
      ChunkId chunk, ChunkRow.@Nullable Decision before, ChunkRow.@Nullable Decision after) {
    if (!Objects.equals(before, after) && chunk.value() < counters.get(Counter.DIGESTED_TO)) {
      forEachTerm(chunk, before, (key, hash) -> add(key, -hash));
      forEachTerm(chunk, after, this::add);
    }
  }

  /** Extends the digests by at most this many chunks. */
  public Result extend(int rows) {
    long from = counters.get(Counter.DIGESTED_TO);
    if (from == COMPLETE || !counters.supports(FeatureLevel.V9)) {
      return new Result.Cleared(0);
    }
    List<ChunkRow> page = Scans.values(chunks.scan(new ChunkId(Math.max(1, from)), null), rows);
    page.forEach(each -> forEachTerm(each.id(), each.decision(), this::add));
    counters.raise(
        Counter.DIGESTED_TO, page.size() < rows ? COMPLETE : page.get(rows - 1).id().value() + 1);
    return new Result.Cleared(page.size());
  }

  private static void forEachTerm(
      ChunkId chunk, ChunkRow.@Nullable Decision decision, BiConsumer<RangeKey, Long> visitor) {
    if (decision != null) {
      long range = RangeDigests.rangeOf(chunk.value());
      long hash = RangeDigests.hash(chunk, decision.at());
      decision.valid().forEach(store -> visitor.accept(new RangeKey(store, range), hash));
    }
  }

  private void add(RangeKey key, long term) {
    long sum = Objects.requireNonNullElse(digests.get(key), 0L) + term;
    if (sum == 0) {
      digests.delete(key);
    } else {
      digests.put(key, sum);
    }
  }

  /** Compares the digests with all chunk rows, and returns one line for each that differs. */
  public static List<String> broken(RowSource rows) {
    long bound = Counters.read(rows, Counter.DIGESTED_TO);
    Map<RangeKey, Long> differences = new LinkedHashMap<>();
    for (ChunkRow each :
        Scans.values(rows.rows(ChunkTables.CHUNKS).scan(null, null), Integer.MAX_VALUE)) {
      if (each.id().value() < bound) {
        forEachTerm(
            each.id(), each.decision(), (key, hash) -> differences.merge(key, hash, Long::sum));
      }
    }
    try (Cursor<RangeKey, Long> cursor = rows.rows(TABLE).scan(null, null)) {
      while (cursor.next()) {
        differences.merge(cursor.key(), -cursor.value(), Long::sum);
      }
    }
    differences.values().removeIf(each -> each == 0);
    return differences.keySet().stream()
        .map(each -> "the digest of " + each + " does not match the chunk rows")
        .toList();
  }
}
