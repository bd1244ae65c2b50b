package io.oncefs.master.core.transactions;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.MirrorTables;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.transactions.TransactionTables.Numbered;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.CommitRun;
import io.oncefs.master.model.row.NameRow;
import io.oncefs.master.model.row.TransactionRow;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.Part;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.feed.NamedCommit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the tables of transactions. */
public final class TransactionIndex {

  private final RowSource rows;

  public TransactionIndex(RowSource rows) {
    this.rows = rows;
  }

  public @Nullable TransactionRow row(long id) {
    return id < 1 ? null : rows.rows(TransactionTables.BY_ID).get(id);
  }

  TransactionRow existing(long id) {
    return Objects.requireNonNull(row(id), "an index names an unknown transaction");
  }

  public @Nullable TransactionRow lastCommit(String name) {
    NameRow row = rows.rows(TransactionTables.LAST_COMMITS).get(name);
    return row == null ? null : row.lastCommit();
  }

  /**
   * Returns a page of the names, without those whose last commit has appended only to files outside
   * a tree.
   */
  public MasterReply.Commits commitsIn(FilePath directory, String startAfter) {
    List<NameRow> page =
        Scans.values(
            rows.rows(TransactionTables.LAST_COMMITS).scan(startAfter + '\0', null),
            Limits.PAGE_MAX);
    List<NamedCommit> commits = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < page.size(); i++) {
      TransactionStatus last = status(page.get(i).lastCommit());
      if (mayConcern(last, directory)) {
        commits.add(withRun(commitAfter(0, last)));
        bytes += commits.getLast().bytes();
      }
      if (i + 1 == Limits.PAGE_MAX || bytes >= NamedCommit.PAGE_BYTES) {
        return new MasterReply.Commits(commits, last.name());
      }
    }
    return new MasterReply.Commits(commits, "");
  }

  /** Adds to a stored commit what the history of its name has about it, for another mirror. */
  NamedCommit withRun(NamedCommit commit) {
    CommitHistory history = new CommitHistory(rows);
    CommitRun run = history.find(commit.name(), commit.sequence());
    return run == null || history.mayLackBytes(run)
        ? commit.withoutFiles()
        : new NamedCommit(
            commit.name(),
            commit.sequence(),
            commit.aborted(),
            commit.owner(),
            run.first(),
            history.filesOf(run));
  }

  private boolean mayConcern(TransactionStatus commit, FilePath directory) {
    if (!commit.parts().isEmpty()) {
      return commit.parts().stream()
          .anyMatch(part -> part.path().isEmpty() || new FilePath(part.path()).isWithin(directory));
    }
    FileId mirror = rows.rows(MirrorTables.NAMES).get(commit.name());
    String path = mirror == null ? null : new FileTree(rows).pathOf(mirror);
    return mirror == null
        || (path != null
            && (new FilePath(path).isWithin(directory) || directory.isWithin(new FilePath(path))));
  }

  /**
   * Whether a trim must follow a commit that is not known to have appended to the file at its path.
   */
  public boolean lacksCommitOf(FileChange.Trim trim) {
    if (trim.afterCommit() == 0 || !Counters.level(rows).includes(FeatureLevel.V10)) {
      return false;
    }
    TransactionRow commit = row(trim.afterCommit());
    return commit == null
        || commit.state() != TransactionStatus.State.COMMITTED
        || status(commit).parts().stream().noneMatch(each -> each.path().equals(trim.path()));
  }

  /** Returns the last committed sequence of a name, or 0 if there is none. */
  public long lastSequence(String name) {
    TransactionRow last = lastCommit(name);
    return last == null ? 0 : last.status().sequence();
  }

  /**
   * Returns the last sequence of a name if feeds got an event for it, which takes bytes; else 0.
   */
  long lastReported(String name) {
    TransactionRow last = lastCommit(name);
    return last != null && last.status().parts().stream().anyMatch(each -> each.length() > 0)
        ? last.status().sequence()
        : 0;
  }

  /** Returns whether a sequence was aborted, and not committed afterwards. */
  boolean wasAborted(String name, long sequence) {
    return rows.rows(TransactionTables.UNCOMMITTED).get(new Numbered(name, sequence)) != null;
  }

  /**
   * Returns whether a mirror has copied a later sequence of a name without the outcome of this one.
   */
  boolean isUnknown(String name, long sequence) {
    return Scans.values(
            rows.rows(TransactionTables.UNKNOWN)
                .scan(new Numbered(name, sequence + 1), new Numbered(name, Long.MAX_VALUE)),
            1)
        .stream()
        .anyMatch(before -> before < sequence);
  }

  /** Describes a named commit, with the sequences that were aborted since an earlier one. */
  NamedCommit commitAfter(long earlier, TransactionStatus commit) {
    String name = commit.name();
    List<Numbered> aborted =
        earlier + 1 >= commit.sequence()
            ? List.of()
            : Scans.keys(
                rows.rows(TransactionTables.UNCOMMITTED)
                    .scanDown(
                        new Numbered(name, earlier + 1), new Numbered(name, commit.sequence())),
                NamedCommit.ABORTED_MAX);
    return new NamedCommit(
        name,
        commit.sequence(),
        aborted.stream().map(Numbered::sequence).sorted().toList(),
        new TransactionOwners(rows).claimant(name));
  }

  /** Returns the undecided transactions of a name whose sequence is below a bound, in order. */
  public List<TransactionRow> named(String name, long below) {
    if (Counters.read(rows, Counter.TRANSACTIONS_UNDECIDED) == 0) {
      return List.of();
    }
    // None is at or below the last commit, and starting after it skips the deleted keys.
    Numbered from = new Numbered(name, lastSequence(name));
    return Scans.values(
            rows.rows(TransactionTables.BY_NAME).scan(from, new Numbered(name, below)),
            Limits.TRANSACTIONS_UNDECIDED_MAX)
        .stream()
        .map(this::existing)
        .toList();
  }

  /** Returns a transaction with the current paths of its files. */
  public TransactionStatus status(TransactionRow row) {
    FileTree tree = new FileTree(rows);
    return row.status()
        .with(
            row.state(),
            row.status().parts().stream()
                .map(each -> each.at(Objects.requireNonNullElse(tree.pathOf(each.target()), "")))
                .toList());
  }

  /** Returns a page of the undecided transactions. Their parts count against the page size too. */
  public MasterReply.Transactions undecided(long startAfter) {
    List<TransactionStatus> page = new ArrayList<>();
    int size = 0;
    for (long id : undecidedIds(startAfter, Limits.PAGE_MAX)) {
      TransactionStatus status = status(existing(id));
      page.add(status);
      size += 1 + status.parts().size();
      if (size >= Limits.PAGE_MAX) {
        return new MasterReply.Transactions(page, id);
      }
    }
    return new MasterReply.Transactions(page, 0);
  }

  List<TransactionRow> allUndecided() {
    return undecidedIds(0, Limits.TRANSACTIONS_UNDECIDED_MAX).stream().map(this::existing).toList();
  }

  List<Long> undecidedIds(long startAfter, int max) {
    return Scans.keys(rows.rows(TransactionTables.UNDECIDED).scan(startAfter + 1, null), max);
  }

  /** Returns the refusal for an id without a row. */
  public static Refused unknown(long id) {
    return new Refused(
        Code.NOT_FOUND,
        "no such transaction: " + id + "; it never existed, or its decision is no longer kept");
  }

  /** Returns one line for each inconsistency between the transaction tables. It reads all rows. */
  public List<String> broken() {
    List<String> broken = new ArrayList<>();
    Map<FileId, Long> staged = new HashMap<>();
    long stagedBytes = 0;
    List<Long> undecided = new ArrayList<>();
    List<TransactionRow> all =
        new TransactionScans().due(rows, Long.MAX_VALUE - 1, Integer.MAX_VALUE);
    for (TransactionRow row : all) {
      if (row.state().isDecided()) {
        continue;
      }
      undecided.add(row.id());
      String name = row.status().name();
      if (!name.isEmpty() && row.status().sequence() <= lastSequence(name)) {
        broken.add(row + " is undecided, but its name has committed a later sequence");
      }
      for (Part each : row.status().parts()) {
        staged.put(each.staged(), row.id());
        stagedBytes += new FileTree(rows).existing(each.staged()).chargedBytes();
      }
    }
    Collections.sort(undecided);
    if (all.size() != count(TransactionTables.BY_ID)
        || !undecided.equals(undecidedIds(0, Integer.MAX_VALUE))
        || undecided.size() != Counters.read(rows, Counter.TRANSACTIONS_UNDECIDED)) {
      broken.add("the indexes of transactions do not match the undecided ones: " + undecided);
    }
    if (staged.size() != count(NamespaceTables.STAGED)
        || stagedBytes != Counters.read(rows, Counter.STAGED_BYTES)) {
      broken.add("the staged files are not " + staged + " with " + stagedBytes + " bytes");
    }
    return broken;
  }

  private int count(TableSpec<?, ?> table) {
    return Scans.keys(rows.rows(table).scan(null, null), Integer.MAX_VALUE).size();
  }
}
