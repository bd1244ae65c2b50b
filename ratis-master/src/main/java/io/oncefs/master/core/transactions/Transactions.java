package io.oncefs.master.core.transactions;

import io.oncefs.common.Checks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.InvariantBroken;
import io.oncefs.common.Limits;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.ChunkTables;
import io.oncefs.master.core.feed.EventRecorder;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.namespace.MirrorTables;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.operations.OperationContext;
import io.oncefs.master.core.requests.Requests;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.core.salvage.LostAndFound;
import io.oncefs.master.model.FileOptionRules;
import io.oncefs.master.model.LoggedDecision;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.RoundMember;
import io.oncefs.master.model.command.RoundVote;
import io.oncefs.master.model.row.MirrorRow;
import io.oncefs.master.model.row.TransactionRow;
import io.oncefs.master.tables.Table;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.TransactionChange.AbortTransaction;
import io.oncefs.protocol.TransactionChange.AddTransactionParts;
import io.oncefs.protocol.TransactionChange.BeginTransaction;
import io.oncefs.protocol.TransactionChange.CommitSmallTransaction;
import io.oncefs.protocol.TransactionChange.CommitTransaction;
import io.oncefs.protocol.TransactionChange.NewPart;
import io.oncefs.protocol.TransactionChange.PrepareTransaction;
import io.oncefs.protocol.TransactionChange.SmallPart;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.TransactionStatus.Part;
import io.oncefs.protocol.TransactionStatus.State;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.security.User;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the logged steps of transactions.
 *
 * <pre>
 * from      event                                         to
 * (none)    begin                                         OPEN
 * OPEN      add parts                                     OPEN
 * OPEN      prepare, and every part votes yes             PREPARED
 * OPEN      its name begins again or commits a later one  FENCED
 * either    commit, and every part votes yes              COMMITTED
 * OPEN      a round commits it, with parts in the tails   COMMITTED
 * (none)    a round begins and commits it                 COMMITTED
 * either    abort                                         ABORTED
 * either    the deadline passes                           EXPIRED
 * decided   the retention passes                          (none)
 * </pre>
 *
 * <p>The entry that commits a transaction also appends all its parts, or makes them final in the
 * tails. So there is no state in which a transaction is committed but not applied, or visible in
 * only some of its files. A refused step leaves the transaction as it was.
 */
public final class Transactions {

  /** How long the decision of a transaction that was prepared is kept for its coordinator. */
  static final long PREPARED_RETENTION_MILLIS = 2 * Limits.TRANSACTION_TIMEOUT_MILLIS_MAX;

  private static final long STUCK_AFTER_MILLIS_MAX = 3_600_000;

  private final Counters counters;
  private final Namespace namespace;
  private final TransactionTables tables;
  private final TransactionIndex index;
  private final TransactionScans scans = new TransactionScans();
  private final TransactionParts parts;
  private final LostAndFound lostAndFound;
  private final Table<ChunkId, Long> decidedLsns;
  private final Consumer<LoggedDecision> onDecision;

  /**
   * @param onDecision is called with each decision while it is applied
   */
  public Transactions(
      TableSource tables, OperationContext context, Consumer<LoggedDecision> onDecision) {
    this.counters = context.counters();
    this.namespace = context.namespace();
    this.tables = new TransactionTables(tables, counters);
    this.index = new TransactionIndex(tables::table);
    this.parts = new TransactionParts(namespace, context.extents(), context.snapshots());
    this.decidedLsns = tables.table(ChunkTables.DECIDED_LSN);
    this.onDecision = onDecision;
    this.lostAndFound =
        new LostAndFound(counters, namespace, context.extents(), context.snapshots());
  }

  /** Returns the reason why a step must not be logged; null if it may be. */
  public static @Nullable String problemWith(TransactionChange change) {
    return switch (change) {
      case BeginTransaction begin -> {
        String problem = problemWithTimeout(begin.timeoutMillis());
        if (problem != null || (begin.name().isEmpty() && begin.sequence() == 0)) {
          yield problem;
        }
        yield begin.sequence() < 1 || begin.sequence() > Limits.TRANSACTION_SEQUENCE_MAX
            ? "a transaction's sequence must be between 1 and "
                + Limits.TRANSACTION_SEQUENCE_MAX
                + "; got "
                + begin.sequence()
            : problemWithName(begin.name());
      }
      case CommitSmallTransaction commit -> problemWith(commit.parts());
      case AddTransactionParts add ->
          add.parts().stream()
              .map(each -> FileOptionRules.problemWith(new FileOptions(1, 1, each.chunkBytes())))
              .filter(Objects::nonNull)
              .findFirst()
              .orElse(null);
      case PrepareTransaction prepare -> problemWithTimeout(prepare.timeoutMillis());
      default -> null;
    };
  }

  /** Returns the reason why these cannot be the parts of a small transaction; null if they can. */
  public static @Nullable String problemWith(List<SmallPart> parts) {
    Set<FileId> targets = new HashSet<>();
    long pushed = 0;
    long bytes = 0;
    for (SmallPart each : parts) {
      pushed += each.pushed() == null ? 0 : each.length();
      bytes += each.bytes().length();
      if (!targets.add(each.target())) {
        return each.target() + " is in the transaction already";
      } else if (each.bytes().length() > Limits.ROUND_BYTES_PER_FILE_MAX
          || bytes > Limits.SMALL_TRANSACTION_BYTES_MAX
          || pushed > Limits.PUSHED_BYTES_MAX) {
        return "these parts are too large for a small transaction; stage them";
      }
    }
    return null;
  }

  /** Returns the reason why a text cannot name a transaction; null if it can. */
  public static @Nullable String problemWithName(String name) {
    return name.isEmpty() || name.codePoints().anyMatch(Character::isISOControl)
        ? "a transaction name must not be empty or have control characters"
        : null;
  }

  private static @Nullable String problemWithTimeout(long millis) {
    return millis < 1 || millis > Limits.TRANSACTION_TIMEOUT_MILLIS_MAX
        ? "a transaction's timeout must be between 1 ms and 7 days; got " + millis + " ms"
        : null;
  }

  /** Applies a valid step if its user, where it has one, may take it. */
  public Result apply(TransactionChange change, @Nullable User user, Stamp now) {
    if (user == null) {
      return apply(change, now);
    }
    TransactionOwners owners = new TransactionOwners(namespace.tables()::table);
    Refused denied = owners.refusal(change, user);
    if (denied != null) {
      return denied;
    }
    long first = counters.get(Counter.NEXT_FILE);
    Result result = apply(change, now);
    owners.assign(namespace.tables(), change, user, first, counters.get(Counter.NEXT_FILE));
    return result;
  }

  /** Applies a valid step. */
  public Result apply(TransactionChange change, Stamp now) {
    return switch (change) {
      case BeginTransaction begin -> {
        counters.raiseTo(FeatureLevel.V3);
        yield begin(begin, now);
      }
      case AddTransactionParts add ->
          ifUndecided(add.transaction(), now, row -> addParts(row, add.parts(), now));
      case PrepareTransaction prepare ->
          ifUndecided(prepare.transaction(), now, row -> prepare(row, prepare, now));
      case CommitTransaction commit ->
          ifUndecided(commit.transaction(), now, row -> commit(row, commit.lengths(), now));
      case AbortTransaction abort ->
          ifUndecided(
              abort.transaction(), now, row -> answer(abort(row, State.ABORTED, now), true));
      case CommitSmallTransaction _ -> throw new InvariantBroken("never logged: " + change);
    };
  }

  /**
   * Runs the step only if the transaction is undecided. The first decision is final, and later
   * steps only return it.
   */
  private Result ifUndecided(long id, Stamp now, Function<TransactionRow, Result> step) {
    TransactionRow stored = index.row(id);
    if (stored == null) {
      return TransactionIndex.unknown(id);
    }
    TransactionRow row = expireIfDue(stored, now);
    return row.state().isDecided() ? answer(row, false) : step.apply(row);
  }

  private TransactionRow expireIfDue(TransactionRow row, Stamp now) {
    return !row.state().isDecided() && row.dueClusterTimeMillis() <= now.clusterTimeMillis()
        ? abort(row, State.EXPIRED, now)
        : row;
  }

  private Result begin(BeginTransaction begin, Stamp now) {
    Result earlier = begin.name().isEmpty() ? null : takeOver(begin.name(), begin.sequence(), now);
    if (earlier != null) {
      return earlier;
    }
    if (counters.get(Counter.TRANSACTIONS_UNDECIDED) >= Limits.TRANSACTIONS_UNDECIDED_MAX) {
      return new Refused(
          Code.LIMIT,
          "a cluster can have at most "
              + Limits.TRANSACTIONS_UNDECIDED_MAX
              + " undecided transactions; see `oncefs txn ls`",
          Limits.TRANSACTIONS_UNDECIDED_MAX);
    }
    return store(newRow(begin, now));
  }

  private TransactionRow newRow(BeginTransaction begin, Stamp now) {
    TransactionStatus status =
        new TransactionStatus(
            counters.getAndIncrement(Counter.NEXT_FILE),
            begin.name(),
            begin.sequence(),
            State.OPEN,
            now.wallMillis(),
            now.wallMillis() + begin.timeoutMillis(),
            List.of());
    return new TransactionRow(status, now.clusterTimeMillis() + begin.timeoutMillis(), 0);
  }

  /**
   * Fences the open transaction of a name. Returns the transaction that has prepared or committed
   * the sequence before, or null if there is none.
   */
  private @Nullable Result takeOver(String name, long sequence, Stamp now) {
    Result prepared = null;
    for (TransactionRow each : index.named(name, Long.MAX_VALUE)) {
      TransactionRow row = expireIfDue(each, now);
      if (row.state() == State.OPEN) {
        abort(row, State.FENCED, now);
      } else if (row.state() == State.PREPARED && row.status().sequence() == sequence) {
        prepared = answer(row, false);
      }
    }
    TransactionRow last = index.lastCommit(name);
    if (last == null || sequence > last.status().sequence()) {
      return prepared;
    }
    return new Repeats(namespace.tables()::table).answer(last, sequence);
  }

  private Result addParts(TransactionRow row, List<NewPart> added, Stamp now) {
    List<Part> all = new ArrayList<>(row.status().parts());
    Refused refusal =
        row.state() == State.PREPARED
            ? new Refused(
                Code.INVALID, "transaction " + row.id() + " is prepared and cannot be appended to")
            : parts.refusalToAdd(all, added);
    MirrorIndex mirrors = new MirrorIndex(namespace.tables()::table);
    for (NewPart each : added) {
      if (refusal == null) {
        refusal = mirrors.refusalToCommit(each.target(), row.id());
      }
    }
    if (refusal != null) {
      return refusal;
    }
    added.forEach(each -> all.add(parts.stage(row.id(), each, now.wallMillis())));
    return store(
        new TransactionRow(row.status().with(State.OPEN, all), row.dueClusterTimeMillis(), 0));
  }

  private Result prepare(TransactionRow row, PrepareTransaction prepare, Stamp now) {
    if (row.state() == State.PREPARED) {
      return answer(row, false);
    }
    List<Part> written = withLengths(row, prepare.lengths());
    if (written == null) {
      return wrongLengths(row);
    }
    Result objection = refusalInMirror(row);
    if (objection == null) {
      objection = parts.vote(written, false);
    }
    if (objection != null) {
      return objection;
    }
    written.forEach(parts::freeze);
    long timeout = prepare.timeoutMillis();
    return store(
        new TransactionRow(
            row.status().with(State.PREPARED, written).until(now.wallMillis() + timeout),
            now.clusterTimeMillis() + timeout,
            now.clusterTimeMillis() + Math.min(STUCK_AFTER_MILLIS_MAX, (timeout + 1) / 2)));
  }

  private Result commit(TransactionRow row, @Nullable List<Long> lengths, Stamp now) {
    List<Part> written;
    if (row.state() == State.PREPARED) {
      written = row.status().parts();
    } else if (lengths == null) {
      return new Refused(
          Code.INVALID,
          "transaction " + row.id() + " is not prepared, so only its own client can commit it");
    } else {
      written = withLengths(row, lengths);
    }
    if (written == null) {
      return wrongLengths(row);
    }
    String name = row.status().name();
    List<TransactionRow> earlier =
        name.isEmpty() ? List.of() : index.named(name, row.status().sequence());
    Result objection = unlessInOrder(earlier, now);
    if (objection == null) {
      objection = refusalInMirror(row);
    }
    if (objection == null) {
      objection = parts.vote(written, true);
    }
    if (objection != null) {
      return objection;
    }
    for (TransactionRow each : earlier) {
      abort(
          each,
          each.dueClusterTimeMillis() <= now.clusterTimeMillis() ? State.EXPIRED : State.FENCED,
          now);
    }
    List<Part> linked = written.stream().map(each -> parts.link(each, now.wallMillis())).toList();
    return answer(decide(row, State.COMMITTED, linked, now), true);
  }

  /**
   * Commits all transactions of a round, or none if a tail was sealed or one of them cannot commit.
   *
   * @param mirrors applies the begin of a mirror
   */
  public Result commitRound(
      Command.CommitRound round,
      Requests requests,
      Function<MirrorChange, Result> mirrors,
      Stamp now) {
    RowSource rows = namespace.tables()::table;
    RoundCheck check = new RoundCheck(rows);
    for (RoundVote each : round.votes()) {
      if (rows.rows(ChunkTables.OPEN).get(each.chunk()) == null) {
        return new Refused(Code.UNAVAILABLE, each.chunk() + " was sealed before the commit");
      } else if (new ChunkIndex(rows).mayHoldLostRounds(each.chunk())) {
        // Its seal may be on the way, and would take this round for a lost one.
        return new Refused(Code.UNAVAILABLE, each.chunk() + " must be sealed after the restore");
      }
    }
    Set<Object> identities = new HashSet<>();
    for (RoundMember each : round.members()) {
      if (!check.admits(each, now.clusterTimeMillis())) {
        return new Refused(
            Code.UNAVAILABLE, "a transaction in the same round can no longer commit");
      } else if (!check.identities(each).stream().allMatch(identities::add)
          || (each.isExclusive() && round.members().size() > 1)) {
        return new Refused(Code.UNAVAILABLE, "two transactions in the same round conflict");
      }
    }
    round.votes().forEach(each -> decidedLsns.put(each.chunk(), each.lsn()));
    for (RoundMember each : round.members()) {
      TransactionRow open = open(each, mirrors, now);
      FileId unstaged = new FileId(open.id());
      List<Part> placed =
          each.parts().stream()
              .map(part -> new Part(part.target(), "", unstaged, 0, part.offset(), part.length()))
              .toList();
      TransactionRow committed = storeDecision(open, State.COMMITTED, placed, now);
      RoundMember.Opening opening = each.opening();
      if (opening != null) {
        requests.remember(
            opening.begin().request(), answer(committed, true), now.clusterTimeMillis());
      }
    }
    return new Result.Cleared(round.members().size());
  }

  /** Returns the open transaction of an admitted member, and begins it if it has none yet. */
  private TransactionRow open(
      RoundMember member, Function<MirrorChange, Result> mirrors, Stamp now) {
    RoundMember.Opening opening = member.opening();
    if (opening == null) {
      return Objects.requireNonNull(index.row(member.transaction()));
    }
    if (opening.begin() instanceof MirrorChange mirror) {
      Result begun = mirrors.apply(mirror);
      Checks.invariant(begun instanceof Result.Transaction, "an admitted mirror got %s", begun);
      return Objects.requireNonNull(index.row(((Result.Transaction) begun).status().id()));
    }
    BeginTransaction begin = (BeginTransaction) opening.begin();
    Result earlier = begin.name().isEmpty() ? null : takeOver(begin.name(), begin.sequence(), now);
    Checks.invariant(earlier == null, "a round repeats sequence %s of a name", begin.sequence());
    TransactionRow row = newRow(begin, now);
    User user = member.user();
    if (user != null) {
      new TransactionOwners(namespace.tables()::table)
          .assign(namespace.tables(), begin, user, row.id(), row.id() + 1);
    }
    return row;
  }

  /** A tree can become read-only after a transaction has added its parts. */
  private @Nullable Refused refusalInMirror(TransactionRow row) {
    MirrorIndex mirrors = new MirrorIndex(namespace.tables()::table);
    return row.status().parts().stream()
        .map(each -> mirrors.refusalToCommit(each.target(), row.id()))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** Returns the prepared transactions. */
  public List<TransactionStatus> prepared() {
    return index.allUndecided().stream()
        .filter(each -> each.state() == State.PREPARED)
        .map(TransactionRow::status)
        .toList();
  }

  /** A commit must not overtake a prepared sequence, which could then never commit. */
  private static @Nullable Refused unlessInOrder(List<TransactionRow> earlier, Stamp now) {
    for (TransactionRow each : earlier) {
      if (each.state() == State.PREPARED && each.dueClusterTimeMillis() > now.clusterTimeMillis()) {
        return new Refused(
            Code.PRECONDITION_FAILED,
            "sequence "
                + each.status().sequence()
                + " of "
                + each.status().name()
                + " is prepared; commit or abort transaction "
                + each.id()
                + " first",
            -1);
      }
    }
    return null;
  }

  /** Returns the parts with these lengths, or null if their number differs. */
  private static @Nullable List<Part> withLengths(TransactionRow row, List<Long> lengths) {
    List<Part> parts = row.status().parts();
    return parts.size() != lengths.size()
        ? null
        : IntStream.range(0, parts.size())
            .mapToObj(i -> parts.get(i).placed(-1, lengths.get(i)))
            .toList();
  }

  private static Refused wrongLengths(TransactionRow row) {
    return new Refused(
        Code.INVALID,
        "transaction "
            + row.id()
            + " needs the lengths of "
            + row.status().parts().size()
            + " parts");
  }

  private TransactionRow abort(TransactionRow row, State outcome, Stamp now) {
    return decide(row, outcome, row.status().parts(), now);
  }

  private TransactionRow decide(TransactionRow row, State outcome, List<Part> ended, Stamp now) {
    for (Part each : ended) {
      if (outcome == State.COMMITTED
          || !lostAndFound.keepStaged(each.staged(), each.target(), now.wallMillis())) {
        namespace.unstage(each.staged(), now.wallMillis());
      }
    }
    return storeDecision(row, outcome, ended, now);
  }

  private TransactionRow storeDecision(
      TransactionRow row, State outcome, List<Part> ended, Stamp now) {
    long keptMillis =
        row.state() == State.PREPARED ? PREPARED_RETENTION_MILLIS : Limits.REQUEST_RETENTION_MILLIS;
    TransactionRow decided =
        new TransactionRow(
            row.status().with(outcome, ended),
            now.clusterTimeMillis() + keptMillis,
            row.stuckClusterTimeMillis());
    EventRecorder events = EventRecorder.ifNeeded(namespace.tables(), now);
    if (events != null && outcome == State.COMMITTED) {
      events.committed(decided.status(), nameOf(decided.status()));
    }
    tables.put(decided);
    if (outcome == State.COMMITTED && !ended.isEmpty()) {
      advanceMirror(row.id(), ended.get(0).target(), now);
    }
    onDecision.accept(LoggedDecision.of(decided.status(), now.wallMillis()));
    return decided;
  }

  /** Describes the name of a commit that is not stored yet; null if it has none. */
  private @Nullable NamedCommit nameOf(TransactionStatus commit) {
    if (commit.name().isEmpty()) {
      return null;
    } else if (!counters.supports(FeatureLevel.V9)) {
      return new NamedCommit(commit.name(), commit.sequence(), List.of(), "");
    }
    NamedCommit name = index.commitAfter(index.lastReported(commit.name()), commit);
    return counters.supports(FeatureLevel.V12)
        ? new NamedCommit(
            name.name(),
            name.sequence(),
            name.aborted(),
            name.owner(),
            new CommitHistory(namespace.tables()::table).firstOfRun(commit),
            List.of())
        : name;
  }

  /**
   * Records the names and the progress that come with a commit, if the transaction is a mirror's.
   */
  private void advanceMirror(long transaction, FileId file, Stamp now) {
    MirrorIndex mirrors = new MirrorIndex(namespace.tables()::table);
    MirrorIndex.Enclosing mirror =
        mirrors.hasMirrors() ? mirrors.enclosing(namespace.tree().existing(file)) : null;
    MirrorRow.Pending pending = mirror == null ? null : mirror.row().pending();
    if (mirror != null && pending != null && pending.transaction() == transaction) {
      setLastCommits(pending.begin().names(), mirror, now);
      namespace.set(
          MirrorTables.MIRRORS,
          mirror.directory(),
          mirror.row().with(pending.begin().progress()).withPending(null));
    }
  }

  /**
   * Records sequences that were committed on the source of a mirror, and fences the undecided
   * transactions up to them. A commit from before the mirror is replaced even by a lower sequence,
   * so the caller must have checked {@link #refusalToLower}.
   */
  public void setLastCommits(List<NamedCommit> commits, MirrorIndex.Enclosing mirror, Stamp now) {
    List<NamedCommit> recorded = new ArrayList<>();
    for (NamedCommit each : commits) {
      TransactionRow last = index.lastCommit(each.name());
      if (last == null
          || last.id() < mirror.row().id()
          || last.status().sequence() < each.sequence()) {
        if (each.sequence() > index.lastSequence(each.name())) {
          index
              .named(each.name(), each.sequence() + 1)
              .forEach(row -> abort(row, State.FENCED, now));
        }
        if (counters.supports(FeatureLevel.V9)) {
          tables.replaceAborted(
              last == null || last.id() < mirror.row().id() ? 0 : last.status().sequence(), each);
          TransactionOwners.claim(namespace.tables(), each, last == null);
        }
        long id = counters.getAndIncrement(Counter.NEXT_FILE);
        TransactionStatus status =
            new TransactionStatus(
                id,
                each.name(),
                each.sequence(),
                State.COMMITTED,
                now.wallMillis(),
                now.wallMillis(),
                List.of());
        tables.putLastCommit(
            CommitHistory.mirrored(
                namespace.tables(),
                new TransactionRow(status, now.clusterTimeMillis(), 0),
                each,
                mirror.row().id()));
        if (counters.supports(FeatureLevel.V9)) {
          recorded.add(
              counters.supports(FeatureLevel.V12) ? index.withRun(each) : each.withoutFiles());
        }
        namespace.tables().table(MirrorTables.NAMES).put(each.name(), mirror.directory());
      }
    }
    EventRecorder events =
        recorded.isEmpty() ? null : EventRecorder.ifNeeded(namespace.tables(), now);
    if (events != null) {
      MirrorRow.Pending pending = mirror.row().pending();
      events.namesMirrored(
          mirror.directory(), recorded, pending == null ? 0 : pending.transaction());
    }
  }

  /**
   * Discards transactions that a failover has lost, so that their sequences can run again: the last
   * commits of these names, and undecided transactions of any name.
   */
  public void forget(List<String> names, Predicate<TransactionStatus> isLost, Stamp now) {
    for (TransactionRow each : index.allUndecided()) {
      if (!each.status().name().isEmpty() && isLost.test(each.status())) {
        abort(each, State.FENCED, now);
      }
    }
    for (String name : names) {
      TransactionRow last = index.lastCommit(name);
      if (last != null && isLost.test(last.status())) {
        tables.removeLastCommit(name);
      }
    }
  }

  /**
   * Returns the refusal if a mirror would lower a sequence that was committed before it began;
   * otherwise null.
   */
  public @Nullable Refused refusalToLower(
      List<NamedCommit> commits, long mirror, Predicate<TransactionStatus> mayLower) {
    for (NamedCommit each : commits) {
      TransactionRow last = index.lastCommit(each.name());
      if (last != null
          && last.id() < mirror
          && last.status().sequence() > each.sequence()
          && !mayLower.test(last.status())) {
        return new Refused(
            Code.INVALID,
            "the transaction name "
                + each.name()
                + " is at sequence "
                + last.status().sequence()
                + " here, and at "
                + each.sequence()
                + " on the source; if the later commits here are to be discarded, run the mirror"
                + " with --failback");
      }
    }
    return null;
  }

  /**
   * Aborts the open transactions from before a restore. The lost masters may have decided them, so
   * no client may be left to do it.
   */
  public void abortRestored(Stamp now) {
    for (TransactionRow each : index.allUndecided()) {
      if (each.state() == State.OPEN && each.id() < counters.get(Counter.SPARED_TO)) {
        abort(each, State.ABORTED, now);
      }
    }
  }

  /** Aborts the transactions whose deadline has passed, and forgets old decisions. */
  public Result expire(int rows, Stamp now) {
    int done = 0;
    for (TransactionRow each :
        scans.due(namespace.tables()::table, now.clusterTimeMillis(), rows)) {
      if (done < rows) {
        done += each.state().isDecided() ? 1 : 1 + each.status().parts().size();
        if (each.state().isDecided()) {
          tables.remove(each);
          namespace.set(NamespaceTables.PERMISSIONS, new FileId(each.id()), null);
        } else {
          abort(each, State.EXPIRED, now);
        }
      }
    }
    return new Result.Cleared(done);
  }

  private Result store(TransactionRow row) {
    tables.put(row);
    return answer(row, true);
  }

  private Result answer(TransactionRow row, boolean changed) {
    return new Result.Transaction(index.status(row), changed);
  }
}
