package io.oncefs.master.core.transactions;

import io.oncefs.common.Checks;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.core.namespace.MirrorTables;
import io.oncefs.master.core.namespace.MirrorTables.SourceKey;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.core.transactions.TransactionTables.Numbered;
import io.oncefs.master.log.codec.TransactionRowCodecs;
import io.oncefs.master.model.row.CommitRun;
import io.oncefs.master.model.row.NameRow;
import io.oncefs.master.model.row.TransactionRow;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.feed.NamedCommit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which sequences each transaction name has committed, and to which files. A sequence is
 * a duplicate only if it is found here.
 *
 * <p>The history consists of {@linkplain CommitRun runs}. The newest is part of the name's row, so
 * a producer that counts up and keeps its files needs no further row. The earlier ones lie in a
 * ring of {@link Limits#TRANSACTION_RUNS_MAX} slots.
 */
final class CommitHistory {
  /** The earlier runs, by name and slot. Only the name's row says which slots are in use. */
  private static final TableSpec<Numbered, CommitRun> RUNS =
      new TableSpec<>(
          "transaction-runs", TransactionTables.BY_NAME.keys(), TransactionRowCodecs.RUN);

  private final RowSource rows;

  CommitHistory(RowSource rows) {
    this.rows = rows;
  }

  /** Returns the run with a sequence; null if that was never committed, or is not remembered. */
  @Nullable CommitRun find(String name, long sequence) {
    NameRow row = rows.rows(TransactionTables.LAST_COMMITS).get(name);
    if (row == null) {
      return null;
    }
    CommitRun found = newest(row);
    long low = Math.max(0, row.earlierRuns() - Limits.TRANSACTION_RUNS_MAX);
    long high = row.earlierRuns() - 1;
    while (found == null || sequence < found.first() || sequence > found.last()) {
      if (low > high) {
        return null;
      }
      long middle = (low + high) >>> 1;
      found = Objects.requireNonNull(rows.rows(RUNS).get(slot(name, middle)));
      if (sequence < found.first()) {
        high = middle - 1;
      } else {
        low = middle + 1;
      }
    }
    return found;
  }

  /** Returns the ids that the files of a run have in this cluster, without those not copied. */
  List<FileId> filesOf(CommitRun run) {
    return run.mirror() == 0
        ? run.files()
        : run.files().stream()
            .map(each ->
                rows.rows(MirrorTables.BY_SOURCE).get(new SourceKey(run.mirror(), each.value())))
            .filter(Objects::nonNull)
            .toList();
  }

  /** Whether a forced promotion may have left the files without the bytes of these commits. */
  boolean mayLackBytes(CommitRun run) {
    return run.mirror() != 0 && rows.rows(MirrorTables.FORCED).get(run.mirror()) != null;
  }

  /** Returns the first sequence of the run that a commit, which may not be stored yet, ends. */
  long firstOfRun(TransactionStatus commit) {
    NameRow row = rows.rows(TransactionTables.LAST_COMMITS).get(commit.name());
    CommitRun before = row == null ? null : newest(row);
    return before != null && before.isContinuedBy(CommitRun.of(commit))
        ? before.first()
        : commit.sequence();
  }

  /** A row from before feature level 12 has no run, but may have the parts of its commit. */
  private static @Nullable CommitRun newest(NameRow row) {
    TransactionStatus last = row.lastCommit().status();
    return row.run() != null || last.parts().isEmpty() ? row.run() : CommitRun.of(last);
  }

  /**
   * Returns the row of a name after a later commit, and stores the run that it ends.
   *
   * @param run the run of that commit; null if it is not known
   */
  static NameRow append(TableSource tables, TransactionRow commit, @Nullable CommitRun run) {
    String name = commit.status().name();
    if (!Counters.level(tables::table).includes(FeatureLevel.V12)) {
      return new NameRow(commit, null, 0);
    }
    NameRow before = tables.table(TransactionTables.LAST_COMMITS).get(name);
    if (before == null) {
      return new NameRow(commit, run, 0);
    }
    Checks.invariant(
        before.sequence() < commit.status().sequence(), "%s does not follow %s", commit, before);
    CommitRun ended = newest(before);
    CommitRun added =
        run == null ? null : run.between(Math.max(run.first(), before.sequence() + 1), run.last());
    if (ended == null) {
      return new NameRow(commit, added, before.earlierRuns());
    } else if (added != null && ended.isContinuedBy(added)) {
      return new NameRow(commit, ended.between(ended.first(), added.last()), before.earlierRuns());
    }
    tables.table(RUNS).put(slot(name, before.earlierRuns()), ended);
    return new NameRow(commit, added, before.earlierRuns() + 1);
  }

  /**
   * Returns the row of a name after a commit that a mirror has copied. A history from before the
   * mirror is discarded, because it may have commits that a failover has lost.
   */
  static NameRow mirrored(
      TableSource tables, TransactionRow commit, NamedCommit source, long mirror) {
    CommitRun run =
        source.first() == 0 || !Counters.level(tables::table).includes(FeatureLevel.V12)
            ? null
            : new CommitRun(source.first(), source.sequence(), mirror, source.files());
    NameRow before = tables.table(TransactionTables.LAST_COMMITS).get(source.name());
    if (before == null || before.lastCommit().id() > mirror) {
      return append(tables, commit, run);
    }
    // A mirror within one cluster reports the cluster's own commits, whose history still holds.
    CommitRun own = newest(before);
    return run != null
            && own != null
            && new CommitRun(run.first(), run.last(), 0, run.files()).equals(own)
        ? new NameRow(commit, own, before.earlierRuns())
        : new NameRow(commit, run, 0);
  }

  private static Numbered slot(String name, long run) {
    return new Numbered(name, run % Limits.TRANSACTION_RUNS_MAX);
  }
}
