package io.oncefs.master.core;

import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.feed.FeedIndex;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.model.row.FeedRow;
import io.oncefs.master.tables.Cursor;

/**
 * Summarizes the size of the master's state. Counts that need a scan stop at {@link #COUNT_MAX}.
 *
 * @param filesEver files and directories ever created
 * @param chunksEver chunk ids ever issued, including those reserved for small files
 * @param openChunks chunks that are not sealed
 * @param unconfirmedSeals replicas that have not confirmed a seal
 * @param trashed deletions that can be undone
 * @param deletedTrees permanently deleted trees whose rows are not reclaimed yet
 * @param garbageCopies replicas that chunkservers are ordered to delete
 * @param arrivingCopies replicas that chunkservers are ordered to copy
 * @param requests results that are remembered for retries
 * @param feedBytes the size of the events that change feeds keep
 * @param balancing whether the balancer is enabled
 */
public record Counts(
    long filesEver,
    long chunksEver,
    long openChunks,
    long unconfirmedSeals,
    long trashed,
    long deletedTrees,
    long garbageCopies,
    long arrivingCopies,
    long requests,
    long feedBytes,
    boolean balancing) {
  /** The most rows that a scan counts. */
  public static final int COUNT_MAX = 10_000;

  public static Counts of(RowSource rows) {
    return new Counts(
        Counters.read(rows, Counter.NEXT_FILE) - 2,
        Counters.read(rows, Counter.NEXT_CHUNK) - 1,
        countRows(rows.rows(ChunkTables.OPEN).scan(null, null)),
        countRows(rows.rows(ChunkTables.UNCONFIRMED).scan(null, null)),
        countRows(rows.rows(NamespaceTables.TRASH).scan(null, null)),
        countRows(rows.rows(NamespaceTables.DETACHED).scan(null, null)),
        countRows(rows.rows(ChunkTables.GARBAGE).scan(null, null)),
        countRows(rows.rows(ChunkTables.ARRIVING).scan(null, null)),
        Counters.read(rows, Counter.REQUESTS),
        new FeedIndex(rows).all().stream().mapToLong(FeedRow::bytes).sum(),
        Counters.read(rows, Counter.BALANCING_OFF) == 0);
  }

  private static long countRows(Cursor<?, ?> cursor) {
    return Scans.keys(cursor, COUNT_MAX).size();
  }
}
