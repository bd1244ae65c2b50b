package io.oncefs.master.core.mirror;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.core.feed.Feeds;
import io.oncefs.master.core.namespace.LockIndex;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.namespace.MirrorTables;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.PathWalk;
import io.oncefs.master.core.operations.NamespaceOperations;
import io.oncefs.master.core.operations.OperationContext;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.core.transactions.Transactions;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.MirrorRow;
import io.oncefs.master.model.row.MirrorRow.Health;
import io.oncefs.master.model.row.MirrorRow.Lease;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.file.TreeLock;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.protocol.mirror.SwitchStep;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the logged changes of mirrors.
 *
 * <pre>
 * from       event                                to
 * (none)     a process attaches                   COPYING
 * COPYING    a heartbeat reports a lag            FOLLOWING
 * either     promote                              PROMOTING
 * PROMOTING  promote, once every tail is sealed   PROMOTED
 * </pre>
 *
 * <p>Only the session that attached last may change a mirror, so the lease decides nothing but
 * which process does the work. {@link Switches} changes the direction of a mirror.
 */
public final class Mirrors {
  private static final long LEASE_MILLIS = 10_000;

  private final OperationContext context;
  private final Namespace namespace;
  private final Counters counters;
  private final MirrorIndex index;
  private final Transactions transactions;

  public Mirrors(OperationContext context, Transactions transactions) {
    this.context = context;
    this.namespace = context.namespace();
    this.counters = context.counters();
    this.index = new MirrorIndex(namespace.tables()::table);
    this.transactions = transactions;
  }

  /** Applies a valid change. */
  public Result apply(MirrorChange change, Stamp now) {
    try {
      Result blocked = sealFirst(change, now);
      return blocked != null ? blocked : applySteps(change, now);
    } catch (StepRefused refused) {
      return refused.refusal();
    }
  }

  /**
   * Returns the tails that some step needs sealed, or that a long cut has only begun; null if the
   * steps can be applied.
   */
  private @Nullable Result sealFirst(MirrorChange change, Stamp now) throws StepRefused {
    if (change.steps().stream().noneMatch(MirrorStep::needsSession)) {
      return null;
    }
    MirroredTree tree = new MirroredTree(context, change, ofSession(change), now);
    Result blocked =
        OperationContext.sealFirst(
            change.steps().stream().map(tree::toSeal).filter(Objects::nonNull).distinct().toList());
    for (MirrorStep each : change.steps()) {
      if (blocked == null && (tree.shortenBefore(each) || tree.countBefore(each))) {
        blocked = new Result.Blocked(List.of());
      }
    }
    return blocked;
  }

  private Result applySteps(MirrorChange change, Stamp now) throws StepRefused {
    for (MirrorStep each : change.steps()) {
      switch (each) {
        case MirrorStep.Begin begin -> {
          return begin(change, begin, now);
        }
        case MirrorStep.Promote promote -> {
          return promote(change, promote.force(), now);
        }
        case SwitchStep step -> {
          Result blocked = new Switches(this, context, transactions, change, now).apply(step);
          if (blocked != null) {
            return blocked;
          }
          continue;
        }
        default -> apply(change, each, now);
      }
    }
    MirrorIndex.Enclosing mirror = index.at(change.path());
    if (mirror != null && mirror.row().isRunning()) {
      new MirroredTree(context, change, mirror.row(), now).removeEmptyStaging();
    }
    return status(change);
  }

  private void apply(MirrorChange change, MirrorStep step, Stamp now) throws StepRefused {
    if (step instanceof MirrorStep.RecordDetails) {
      if (!new Feeds(namespace.tables()).recordDetails(directory(change).id(), now.wallMillis())) {
        throw new StepRefused(Feeds.TOO_MANY);
      }
      return;
    } else if (step instanceof MirrorStep.Attach attach) {
      attach(change, attach, now);
      return;
    }
    MirrorRow row = step.needsSession() ? ofSession(change) : running(change);
    if (step instanceof MirrorStep.SetLock && change.session() != row.id()) {
      var _ = ofSession(change);
    }
    Health health = row.health();
    switch (step) {
      case MirrorStep.Report report -> store(change, row.with(health.with(report.problem())));
      case MirrorStep.Heartbeat heartbeat -> {
        boolean known = heartbeat.lagMillis() >= 0;
        if (!row.progress().listing()) {
          // The commit of a transaction can end a listing too.
          IncompleteCopies.clear(namespace.tables(), row.id());
        }

        store(
            change,
            maintain(change, row, now)
                .with(known ? Phase.FOLLOWING : row.phase())
                .with(
                    new Lease(row.lease().holder(), change.session(), row.lease().failback(), now))
                .with(
                    (known ? health.currentAt(now.wallMillis() - heartbeat.lagMillis()) : health)
                        .withFileProblem(heartbeat.problem())));
      }
      case MirrorStep.Progress progress -> {
        if (row.progress().listing() && !progress.listing()) {
          IncompleteCopies.clear(namespace.tables(), row.id());
        }
        store(change, row.with(progress).with(health.with("")));
      }
      case MirrorStep.SetNames set -> {
        checkNames(change, row, set.names());
        transactions.setLastCommits(
            set.names(), new MirrorIndex.Enclosing(directory(change).id(), row), now);
      }
      case MirrorStep.ForgetNames forget -> {
        FileId oldTree = row.pairing().diverged();
        FormerSource former =
            oldTree != null
                ? new FormerSource(namespace.tables()::table, directory(change).id(), oldTree)
                : new FormerSource(namespace.tables()::table, forget.feed());
        transactions.forget(
            forget.names(), each -> each.id() < row.id() && former.hasPartOf(each), now);
      }
      default -> {
        MirroredTree tree = new MirroredTree(context, change, row, now);
        tree.apply(step);
        long bytes = step instanceof MirrorStep.Trim trim ? trim.skippedBytes() : 0;
        if (bytes > 0 || tree.skippedEntries() > 0) {
          store(change, row.with(health.skipping(bytes, tree.skippedEntries())));
        }
      }
    }
  }

  /** Does the work that needs no event, and returns the mirror's new row. */
  private MirrorRow maintain(MirrorChange change, MirrorRow row, Stamp now) {
    MirroredTree tree = new MirroredTree(context, change, row, now);
    if (MirrorIndex.inherits(row)) {
      tree.settings.retryPolicies();
    }
    return row.stage() == SwitchStage.REUSING
            && index.status(change.path(), row).isComplete()
            && tree.diverged.prune()
        ? row.with(SwitchStage.NONE)
        : row;
  }

  /**
   * A mirror that has changed its direction may lower the names of its own old tree, and no others.
   */
  private void checkNames(MirrorChange change, MirrorRow row, List<NamedCommit> names)
      throws StepRefused {
    FileId root = directory(change).id();
    FormerSource oldTree =
        new FormerSource(
            namespace.tables()::table,
            root,
            Objects.requireNonNullElse(row.pairing().diverged(), root));
    Result.Refused refusal =
        row.lease().failback()
            ? null
            : transactions.refusalToLower(
                names, row.id(), last -> row.pairing().sourceMirror() != 0 && oldTree.mayOwn(last));
    if (refusal != null) {
      throw new StepRefused(refusal);
    }
  }

  private void attach(MirrorChange change, MirrorStep.Attach step, Stamp now) throws StepRefused {
    Lease lease = new Lease(step.holder(), change.session(), step.failback(), now);
    if (index.at(change.path()) == null) {
      create(change, step, lease, now);
      return;
    }
    MirrorRow row = running(change);
    if (!row.source().equals(step.source())) {
      throw new StepRefused(
          Code.INVALID,
          change.path() + " is a mirror of " + row.source() + ", not of " + step.source());
    } else if (row.stage().isSource() || row.stage() == SwitchStage.MOVING_ASIDE) {
      throw new StepRefused(
          Code.PRECONDITION_FAILED,
          change.path()
              + " is in the middle of a switch between sites; repeat the command that began it");
    } else if (row.lease().holder() != step.holder()
        && row.lease().holder() != 0
        && now.clusterTimeMillis() - row.lease().renewed().clusterTimeMillis() < LEASE_MILLIS) {
      throw anotherProcess(change);
    }
    // A holder that only keeps attaching again must not keep another process waiting.
    Stamp renewed = row.lease().holder() == step.holder() ? row.lease().renewed() : now;
    pair(
        change,
        abortPending(change, row, now)
            .with(new Lease(step.holder(), change.session(), step.failback(), renewed)),
        step.cluster(),
        now);
  }

  /**
   * Stores a mirror with its source's cluster. When both sites have reached feature level 9, the
   * tree is listed once more, for the properties that were not copied so far.
   */
  private void pair(
      MirrorChange change, MirrorRow before, @Nullable SourceCluster cluster, Stamp now)
      throws StepRefused {
    MirrorRow row = before.with(before.pairing().withCluster(cluster));
    boolean begins = MirrorIndex.inherits(row) && !MirrorIndex.inherits(before);
    store(
        change, begins ? row.with(new MirrorStep.Progress(row.progress().position(), true)) : row);
    MirroredTree tree = new MirroredTree(context, change, row, now);
    if (begins && row.pairing().sourceMirror() == 0) {
      tree.settings.keepOwn();
    } else if (MirrorIndex.inherits(before) && !MirrorIndex.inherits(row)) {
      tree.dropOrigins();
    }
  }

  private void requireRoom() throws StepRefused {
    if (counters.get(Counter.MIRRORS) >= Limits.MIRRORS_MAX) {
      throw new StepRefused(
          new Result.Refused(
              Code.LIMIT,
              "a cluster has at most " + Limits.MIRRORS_MAX + " mirrors",
              Limits.MIRRORS_MAX));
    }
  }

  /** Counts a new mirror. */
  void count() throws StepRefused {
    requireRoom();
    counters.add(Counter.MIRRORS, 1);
  }

  private void create(MirrorChange change, MirrorStep.Attach step, Lease lease, Stamp now)
      throws StepRefused {
    requireRoom();
    for (MasterReply.LockEntry each : namespace.locks().within(FilePath.ROOT)) {
      if (TreeLock.reaches(each.path(), change.path())) {
        throw new StepRefused(
            LockIndex.refusal(
                "make "
                    + change.path()
                    + " a mirror, which would follow the deletions of its source",
                each));
      }
    }
    MasterRequest.Change make =
        new MasterRequest.MakeDirectory(change.request(), change.path(), true);
    if (NamespaceOperations.apply(make, null, context, now) instanceof Result.Refused refused) {
      throw new StepRefused(refused);
    } else if (!namespace.tree().isEmpty(directory(change).id())) {
      throw new StepRefused(
          Code.DIRECTORY_NOT_EMPTY,
          change.path() + " is not empty; a new mirror needs a directory that is missing or empty");
    }
    count();
    pair(
        change,
        new MirrorRow(
            counters.getAndIncrement(Counter.NEXT_FILE),
            now.wallMillis(),
            step.source(),
            Phase.COPYING,
            new MirrorStep.Progress(step.start(), true),
            lease,
            Health.since(now.wallMillis()),
            null,
            MirrorRow.Pairing.NONE),
        step.cluster(),
        now);
  }

  private Result begin(MirrorChange change, MirrorStep.Begin step, Stamp now) throws StepRefused {
    checkNames(change, ofSession(change), step.names());
    // A master of the previous release does not store the files.
    MirrorStep.Begin stored =
        counters.supports(FeatureLevel.V12)
            ? step
            : new MirrorStep.Begin(
                step.names().stream().map(NamedCommit::withoutFiles).toList(), step.progress());
    MirrorRow row = abortPending(change, ofSession(change), now);
    Result result =
        transactions.apply(
            new TransactionChange.BeginTransaction(
                change.request(), "", 0, Limits.TRANSACTION_TIMEOUT_MILLIS_MAX),
            now);
    store(
        change,
        result instanceof Result.Transaction begun
            ? row.withPending(new MirrorRow.Pending(begun.status().id(), stored))
            : row);
    return result;
  }

  private MirrorRow abortPending(MirrorChange change, MirrorRow row, Stamp now) {
    MirrorRow.Pending pending = row.pending();
    if (pending != null) {
      var _ =
          transactions.apply(
              new TransactionChange.AbortTransaction(change.request(), pending.transaction()), now);
    }
    return row.withPending(null);
  }

  /**
   * The leader repeats this step until it has sealed every tail that could still accept a replay.
   */
  private Result promote(MirrorChange change, boolean force, Stamp now) throws StepRefused {
    MirrorRow row = existing(change);
    boolean switchover = change.session() != 0 && MirrorIndex.inherits(row);
    if (switchover && change.session() != row.id()) {
      throw Switches.changedMeanwhile(change);
    } else if (row.phase() == Phase.PROMOTED) {
      return status(change);
    } else if (!force && row.stage().isSource()) {
      throw new StepRefused(
          Code.PRECONDITION_FAILED,
          change.path()
              + " is in a switchover, and the other site may be writable; repeat or cancel `oncefs"
              + " mirror switchover`, or use --force if that site is lost");
    } else if (!force && !index.late(row.id(), 1).isEmpty()) {
      throw new StepRefused(
          Code.PRECONDITION_FAILED,
          "some files in "
              + change.path()
              + " are not copied completely; --dry-run lists them, and --force promotes it anyway");
    } else if (!force && isListing(row)) {
      throw new StepRefused(
          Code.PRECONDITION_FAILED,
          (row.phase() == Phase.COPYING
                  ? "the first copy into "
                  : "the copy of something that was moved into ")
              + change.path()
              + " is incomplete, so files and parts of transactions are missing; --force promotes"
              + " it anyway");
    }
    if (counters.supports(FeatureLevel.V12)
        && (isListing(row) || !index.late(row.id(), 1).isEmpty())) {
      // The sequences of transaction names can be ahead of the bytes that were copied.
      namespace.tables().table(MirrorTables.FORCED).put(row.id(), Present.HERE);
    }
    row = abortPending(change, row, now).with(Phase.PROMOTING);
    store(change, row);
    Result blocked =
        OperationContext.sealFirst(
            index.active(row.id(), 0, Integer.MAX_VALUE).stream()
                .map(each -> namespace.tree().existing(each.file().file()))
                .toList());
    if (blocked != null) {
      return blocked;
    }
    MirroredTree tree = new MirroredTree(context, change, row, now);
    FileId aside = tree.setLateCopiesAside();
    tree.apply(new MirrorStep.ClearStaging());
    if (!row.stage().isSource()) {
      tree.exemptFromRetentionAbove();
    }
    if (MirrorIndex.inherits(row)) {
      new Origins(context, now).onPromotion();
    }
    row =
        (aside == null ? row : row.with(row.pairing().withDiverged(aside)))
            .with(switchover ? SwitchStage.TOOK_OVER : SwitchStage.NONE);
    IncompleteCopies.clear(namespace.tables(), row.id());
    store(change, row.with(Phase.PROMOTED).with(row.health().with("").withFileProblem("")));
    invariant(index.hasMirrors(), "the mirror into %s was not counted", change.path());
    counters.add(Counter.MIRRORS, -1);
    return status(change);
  }

  private static boolean isListing(MirrorRow row) {
    return row.phase() == Phase.COPYING || (row.isRunning() && row.progress().listing());
  }

  private MirrorRow ofSession(MirrorChange change) throws StepRefused {
    MirrorRow row = running(change);
    if (row.lease().session() != change.session()) {
      throw anotherProcess(change);
    }
    return row;
  }

  private static StepRefused anotherProcess(MirrorChange change) {
    return new StepRefused(
        Code.PRECONDITION_FAILED, "another process is mirroring into " + change.path());
  }

  private MirrorRow running(MirrorChange change) throws StepRefused {
    MirrorRow row = existing(change);
    if (!row.isRunning()) {
      throw new StepRefused(
          Code.FINISHED, change.path() + " was promoted, so it is no longer a mirror");
    }
    return row;
  }

  private MirrorRow existing(MirrorChange change) throws StepRefused {
    MirrorIndex.Enclosing mirror = index.at(change.path());
    if (mirror == null) {
      throw new StepRefused(MirrorIndex.noMirror(change.path()));
    }
    return mirror.row();
  }

  FileRow directory(MirrorChange change) throws StepRefused {
    PathWalk walk = namespace.tree().walk(new FilePath(change.path()));
    if (walk.found() == null) {
      throw new StepRefused(walk.refusal());
    } else if (!walk.deepest().directory()) {
      throw new StepRefused(Code.NOT_A_DIRECTORY, change.path() + " is a file, not a directory");
    }
    return walk.deepest();
  }

  void store(MirrorChange change, MirrorRow row) throws StepRefused {
    MirrorIndex.Enclosing before = index.at(change.path());
    invariant(
        before == null
            || (before.row().id() == row.id() && before.row().phase().compareTo(row.phase()) <= 0),
        "the mirror %s goes back to %s",
        before,
        row);
    namespace.set(MirrorTables.MIRRORS, directory(change).id(), row);
  }

  private Result status(MirrorChange change) throws StepRefused {
    return Namespace.entry(new FilePath(change.path()), directory(change));
  }
}
