package io.oncefs.master.core.transactions;

import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.Keys;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.log.codec.TransactionRowCodecs;
import io.oncefs.master.model.row.CommitRun;
import io.oncefs.master.model.row.NameRow;
import io.oncefs.master.model.row.TransactionRow;
import io.oncefs.master.tables.KeyCodec;
import io.oncefs.master.tables.KeyCodecs;
import io.oncefs.master.tables.Table;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.State;
import io.oncefs.protocol.feed.NamedCommit;
import java.util.Map;
import java.util.Objects;

/** Writes the tables of transactions, and keeps their indexes and counters in step. */
final class TransactionTables {

  private static final KeyCodec<Timed> TIMED =
      KeyCodecs.pair(
          KeyCodecs.unsignedLong(),
          KeyCodecs.unsignedLong(),
          Timed::new,
          Timed::clusterTimeMillis,
          Timed::transaction);

  /** Undecided transactions and recent decisions, by id. */
  static final TableSpec<Long, TransactionRow> BY_ID =
      new TableSpec<>("transactions", KeyCodecs.unsignedLong(), TransactionRowCodecs.TRANSACTION);

  /** Indexes all transactions by the time at which they expire or are forgotten. */
  static final TableSpec<Timed, Present> DUE =
      new TableSpec<>("transactions-due", TIMED, Keys.PRESENT);

  static final TableSpec<Long, Present> UNDECIDED =
      new TableSpec<>("transactions-undecided", KeyCodecs.unsignedLong(), Keys.PRESENT);

  /** The prepared ones, by when they count as stuck. */
  static final TableSpec<Timed, Present> PREPARED =
      new TableSpec<>("transactions-prepared", TIMED, Keys.PRESENT);

  /** The ids of the undecided ones that have a name. */
  static final TableSpec<Numbered, Long> BY_NAME =
      new TableSpec<>(
          "transactions-by-name",
          KeyCodecs.pair(
              KeyCodecs.text(),
              KeyCodecs.unsignedLong(),
              Numbered::new,
              Numbered::name,
              Numbered::sequence),
          Keys.NUMBER);

  /** The last committed transaction of each name. Only a failback removes such a row. */
  static final TableSpec<String, NameRow> LAST_COMMITS =
      new TableSpec<>("transaction-names", KeyCodecs.text(), TransactionRowCodecs.NAME);

  /** The sequences that were aborted and not committed since, and so are never duplicates. */
  static final TableSpec<Numbered, Present> UNCOMMITTED =
      new TableSpec<>("transactions-uncommitted", BY_NAME.keys(), Keys.PRESENT);

  /**
   * The ranges of sequences whose outcomes a mirror did not copy, because too many were aborted.
   * The key is the sequence after a range, and the value is the one before it.
   */
  static final TableSpec<Numbered, Long> UNKNOWN =
      new TableSpec<>("transactions-unknown", BY_NAME.keys(), Keys.NUMBER);

  /** The counter of each outcome. */
  static final Map<State, Counter> OUTCOMES =
      Map.of(
          State.COMMITTED, Counter.TRANSACTIONS_COMMITTED,
          State.ABORTED, Counter.TRANSACTIONS_ABORTED,
          State.FENCED, Counter.TRANSACTIONS_FENCED,
          State.EXPIRED, Counter.TRANSACTIONS_EXPIRED);

  record Timed(long clusterTimeMillis, long transaction) {}

  record Numbered(String name, long sequence) {}

  private final TableSource tables;
  private final Counters counters;

  TransactionTables(TableSource tables, Counters counters) {
    this.tables = tables;
    this.counters = counters;
  }

  /** Stores a new transaction, or the next state of an undecided one. */
  void put(TransactionRow row) {
    TransactionRow before = tables.table(BY_ID).get(row.id());
    if (before != null) {
      remove(before);
    }
    TransactionStatus status = row.status();
    boolean named = !status.name().isEmpty();
    tables.table(BY_ID).put(row.id(), row);
    tables.table(DUE).put(new Timed(row.dueClusterTimeMillis(), row.id()), Present.HERE);
    if (row.state().isDecided()) {
      counters.add(Objects.requireNonNull(OUTCOMES.get(row.state())), 1);
    } else {
      counters.add(Counter.TRANSACTIONS_UNDECIDED, 1);
      tables.table(UNDECIDED).put(row.id(), Present.HERE);
      if (named) {
        tables.table(BY_NAME).put(new Numbered(status.name(), status.sequence()), row.id());
      }
    }
    if (row.state() == State.PREPARED) {
      tables.table(PREPARED).put(new Timed(row.stuckClusterTimeMillis(), row.id()), Present.HERE);
    }
    if (row.state() == State.COMMITTED && named) {
      putLastCommit(CommitHistory.append(tables, row, CommitRun.of(status)));
    } else if (row.state().isDecided() && named) {
      tables.table(UNCOMMITTED).put(new Numbered(status.name(), status.sequence()), Present.HERE);
    }
  }

  void putLastCommit(NameRow row) {
    String name = row.lastCommit().status().name();
    tables.table(LAST_COMMITS).put(name, row);
    tables.table(UNCOMMITTED).delete(new Numbered(name, row.sequence()));
  }

  void removeLastCommit(String name) {
    tables.table(LAST_COMMITS).delete(name);
  }

  /** Replaces what is known about the aborted sequences of a name, after one and up to a commit. */
  void replaceAborted(long after, NamedCommit commit) {
    Table<Numbered, Present> aborted = tables.table(UNCOMMITTED);
    String name = commit.name();
    if (after + 1 < commit.sequence()) {
      Scans.keys(
              aborted.scan(new Numbered(name, after + 1), new Numbered(name, commit.sequence())),
              Integer.MAX_VALUE)
          .forEach(aborted::delete);
    }
    Table<Numbered, Long> unknown = tables.table(UNKNOWN);
    Scans.keys(
            unknown.scan(new Numbered(name, after + 1), new Numbered(name, Long.MAX_VALUE)),
            Integer.MAX_VALUE)
        .forEach(unknown::delete);
    if (commit.aborted().size() == NamedCommit.ABORTED_MAX && commit.aborted().get(0) > after + 1) {
      unknown.put(new Numbered(name, commit.aborted().get(0)), after);
    }
    commit.aborted().forEach(each -> aborted.put(new Numbered(name, each), Present.HERE));
  }

  void remove(TransactionRow row) {
    tables.table(BY_ID).delete(row.id());
    tables.table(DUE).delete(new Timed(row.dueClusterTimeMillis(), row.id()));
    if (!row.state().isDecided()) {
      counters.add(Counter.TRANSACTIONS_UNDECIDED, -1);
      tables.table(UNDECIDED).delete(row.id());
      if (!row.status().name().isEmpty()) {
        tables.table(BY_NAME).delete(new Numbered(row.status().name(), row.status().sequence()));
      }
    }
    if (row.state() == State.PREPARED) {
      tables.table(PREPARED).delete(new Timed(row.stuckClusterTimeMillis(), row.id()));
    }
  }
}
