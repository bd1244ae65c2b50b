package io.oncefs.master.core.transactions;

import io.oncefs.common.Limits;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.transactions.TransactionTables.Timed;
import io.oncefs.master.model.row.TransactionRow;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.TransactionStatus;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Runs the periodic scans of transactions. Each starts where its index was last known to begin, so
 * it skips the tombstones of past transactions. That never changes a result. The tables must not go
 * back between calls.
 */
public final class TransactionScans {
  private final TimedScan due = new TimedScan(TransactionTables.DUE);
  private final TimedScan prepared = new TimedScan(TransactionTables.PREPARED);

  /** No transaction up to this id is undecided. Ids ascend, so none ever will be. */
  private long decidedThrough;

  private static final class TimedScan {
    private final TableSpec<Timed, Present> index;

    /** No key is earlier. A new key is never earlier than the cluster time in the tables. */
    private long fromMillis;

    TimedScan(TableSpec<Timed, Present> index) {
      this.index = index;
    }

    List<Timed> upTo(RowSource rows, long clusterTimeMillis, int max) {
      if (clusterTimeMillis < fromMillis || max == 0) {
        return List.of();
      }
      long applied = Counters.read(rows, Counter.CLUSTER_TIME_MILLIS);
      List<Timed> keys =
          Scans.keys(
              rows.rows(index).scan(new Timed(fromMillis, 0), new Timed(clusterTimeMillis + 1, 0)),
              max);
      fromMillis =
          Math.min(applied, keys.isEmpty() ? clusterTimeMillis : keys.get(0).clusterTimeMillis());
      return keys;
    }
  }

  /** Returns transactions that are to be aborted or forgotten at this cluster time. */
  public List<TransactionRow> due(RowSource rows, long clusterTimeMillis, int max) {
    TransactionIndex index = new TransactionIndex(rows);
    return due.upTo(rows, clusterTimeMillis, max).stream()
        .map(each -> index.existing(each.transaction()))
        .toList();
  }

  /** Counts the transactions at the given cluster time and wall-clock time. */
  public TransactionSummary summary(RowSource rows, long clusterTimeMillis, long wallMillis) {
    long undecided = Counters.read(rows, Counter.TRANSACTIONS_UNDECIDED);
    long oldestAgeMillis = 0;
    List<Timed> stuck = List.of();
    if (undecided > 0) {
      TransactionIndex index = new TransactionIndex(rows);
      TransactionRow oldest = index.existing(index.undecidedIds(decidedThrough, 1).get(0));
      decidedThrough = oldest.id() - 1;
      oldestAgeMillis = Math.max(0, wallMillis - oldest.status().createdMillis());
      stuck = prepared.upTo(rows, clusterTimeMillis, Limits.TRANSACTIONS_UNDECIDED_MAX);
    }
    Map<TransactionStatus.State, Long> outcomes = new EnumMap<>(TransactionStatus.State.class);
    TransactionTables.OUTCOMES.forEach(
        (state, counter) -> outcomes.put(state, Counters.read(rows, counter)));
    return new TransactionSummary(
        undecided,
        oldestAgeMillis,
        stuck.size(),
        stuck.isEmpty() ? 0 : stuck.get(0).transaction(),
        Counters.read(rows, Counter.STAGED_BYTES),
        outcomes);
  }
}
