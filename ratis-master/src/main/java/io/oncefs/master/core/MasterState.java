package io.oncefs.master.core;

import io.oncefs.common.Limits;
import io.oncefs.master.core.chunks.ChunkImages;
import io.oncefs.master.core.chunks.ChunkPublisher;
import io.oncefs.master.core.chunks.ChunkReservations;
import io.oncefs.master.core.chunks.ChunkRows;
import io.oncefs.master.core.chunks.OffGoalChunks;
import io.oncefs.master.core.chunks.ReplicaCommands;
import io.oncefs.master.core.chunks.ReplicaDigests;
import io.oncefs.master.core.chunks.Seals;
import io.oncefs.master.core.chunks.Tails;
import io.oncefs.master.core.chunks.WriterHandovers;
import io.oncefs.master.core.feed.EventRecorder;
import io.oncefs.master.core.feed.Feeds;
import io.oncefs.master.core.mirror.IncompleteCopies;
import io.oncefs.master.core.mirror.Mirrors;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.PausedRetentions;
import io.oncefs.master.core.operations.NamespaceOperations;
import io.oncefs.master.core.operations.OperationContext;
import io.oncefs.master.core.requests.Requests;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.core.salvage.LostAndFound;
import io.oncefs.master.core.salvage.Salvage;
import io.oncefs.master.core.servers.Registration;
import io.oncefs.master.core.servers.Registry;
import io.oncefs.master.core.transactions.TransactionIndex;
import io.oncefs.master.core.transactions.Transactions;
import io.oncefs.master.log.codec.EntryCodec;
import io.oncefs.master.log.codec.OutcomeCodec;
import io.oncefs.master.model.LoggedDecision;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.command.Command;
import io.oncefs.master.model.command.LogEntry;
import io.oncefs.master.model.command.Outcome;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.ServerRow;
import io.oncefs.master.tables.AppliedPosition;
import io.oncefs.master.tables.TableStore;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.RequestId;
import io.oncefs.protocol.TransactionChange;
import io.oncefs.protocol.cluster.FeatureLevel;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies logged commands, which is the only way that the tables change. The effect of a command
 * depends only on the tables and the entry, so all masters reach the same state.
 */
public final class MasterState {
  private final Counters counters;
  private final Requests requests;
  private final Namespace namespace;
  private final ChunkRows chunks;
  private final ReplicaDigests digests;
  private final OffGoalChunks offGoal;
  private final Registry registry;
  private final Tails tails;
  private final ReplicaCommands replicaCommands;
  private final ChunkImages images;
  private final Seals seals;
  private final ChunkReservations reservations;
  private final ChunkPublisher publisher;
  private final OperationContext operations;
  private final Registration registration;
  private final Transactions transactions;
  private final Feeds feeds;
  private final Mirrors mirrors;
  private final LostAndFound lostAndFound;
  private final Salvage salvage;
  private final WriterHandovers handovers;
  private final Consumer<LoggedDecision> onDecision;

  public MasterState(TableStore store) {
    this(store, decision -> {});
  }

  /**
   * @param onDecision called for each seal and each transaction decision while it is applied
   */
  public MasterState(TableStore store, Consumer<LoggedDecision> onDecision) {
    this.onDecision = onDecision;
    TableSource tables = store::table;
    this.counters = new Counters(tables);
    this.requests = new Requests(tables, counters, Limits.REQUESTS_MAX);
    this.namespace = new Namespace(tables, counters);
    this.chunks = new ChunkRows(tables, counters);
    this.digests = new ReplicaDigests(tables, counters);
    this.offGoal = new OffGoalChunks(tables, counters);
    this.registry = new Registry(tables::table);
    this.tails = new Tails(tables, chunks, namespace, counters);
    this.replicaCommands = new ReplicaCommands(tables, chunks, counters);
    this.images = new ChunkImages(tables, chunks, replicaCommands);
    this.operations = OperationContext.of(tables, counters, namespace);
    this.lostAndFound =
        new LostAndFound(counters, namespace, operations.extents(), operations.snapshots());
    this.handovers = new WriterHandovers(counters, namespace, tails, operations.extents());
    this.salvage = new Salvage(counters, namespace, tails, lostAndFound, handovers);
    this.seals =
        new Seals(
            tables,
            chunks,
            namespace,
            tails,
            operations.extents(),
            replicaCommands,
            lostAndFound::keepCut);
    this.reservations = new ChunkReservations(counters);
    this.publisher = new ChunkPublisher(tables, chunks, namespace, replicaCommands, reservations);
    this.registration = new Registration(tables, counters);
    this.feeds = new Feeds(tables);
    this.transactions = new Transactions(tables, operations, onDecision);
    this.mirrors = new Mirrors(operations, transactions);
  }

  /** Applies an encoded command. This method is the log's {@code CommandApplier}. */
  public byte[] apply(AppliedPosition position, byte[] command) {
    return OutcomeCodec.encode(apply(EntryCodec.decode(command)));
  }

  /** Applies an entry within {@link TableStore#apply}. */
  public Outcome apply(LogEntry entry) {
    chunks.ensureValidReplicaIndex();
    long clusterTimeMillis =
        counters.raise(Counter.CLUSTER_TIME_MILLIS, entry.stamp().clusterTimeMillis());
    CommandHandler step = new CommandHandler(entry.stamp().wallMillis(), clusterTimeMillis);
    if (entry.command() instanceof Command.Change change) {
      return applyOnce(change.change().request(), change, step);
    } else if (entry.command() instanceof Command.PublishFile publish) {
      Outcome outcome = applyOnce(publish.put().request(), publish, step);
      if (!(outcome.result() instanceof Result.Blocked)) {
        publisher.discardUnused(publish.chunk(), isFinal(outcome.result()));
      }
      return outcome;
    }
    return new Outcome(entry.command().choose(step), false);
  }

  private Outcome applyOnce(RequestId request, Command command, CommandHandler step) {
    Result previous = requests.find(request);
    if (previous != null) {
      return new Outcome(previous, true);
    }
    Result result = command.choose(step);
    if (isFinal(result)) {
      requests.remember(request, result, step.clusterTimeMillis);
    }
    return new Outcome(result, false);
  }

  private static boolean isFinal(Result result) {
    return !(result instanceof Result.Blocked)
        && !(result instanceof Result.Refused refused && refused.code() == Code.UNAVAILABLE);
  }

  /**
   * Raises the tables to the {@link LevelFloor}, and then skips all ids below the given floor,
   * because the lost masters may have allocated them and ids are never reused. A counter that has
   * already reached the floor advances by the floor. Also cancels the orders to delete replicas of
   * existing chunks. Must be called in an entry of its own, before the restored state is served.
   */
  public void skipIdsAfterRestore(long floor) {
    chunks.ensureValidReplicaIndex();
    if (!LevelFloor.isReached(namespace.tables()::table)) {
      raiseTo(LevelFloor.target(namespace.tables()::table));
    }
    long first = counters.get(Counter.NEXT_CHUNK);
    // The lost masters may have used the planned and the reserved ids, which may then hold data.
    long from = Math.min(tails.firstPlanned(first), reservations.revokeAll());
    // They may also have completed the stripes that were being written.
    from = Math.min(from, images.firstUnfinishedFragment());
    if (counters.get(Counter.SPARED_TO) == 0) {
      counters.add(Counter.SPARED_FROM, from);
    } else {
      counters.add(Counter.SPARED_FROM, Math.min(0, from - counters.get(Counter.SPARED_FROM)));
    }
    // The backup may be of an unfinished restore, which may still lack a tier.
    if (counters.get(Counter.RESTORE_UNCONFIRMED) == 0 && counters.get(Counter.SALVAGING) == 0) {
      counters.raise(Counter.RESTORED_ATTEMPTS_FROM, counters.get(Counter.NEXT_ORDER));
    }
    for (Counter each :
        List.of(Counter.NEXT_FILE, Counter.NEXT_CHUNK, Counter.NEXT_ORDER, Counter.NEXT_DELETION)) {
      counters.raise(each, skipPast(counters.get(each), floor));
    }
    counters.raise(Counter.SPARED_TO, counters.get(Counter.NEXT_CHUNK));
    replicaCommands.cancelDrops();
    images.afterRestore();
    feeds.afterRestore();
    salvage.afterRestore();
    // The lost masters may have undeleted entries of the trash, so their expiry starts over.
    counters.raise(Counter.RESTORE_TIME_MILLIS, counters.get(Counter.CLUSTER_TIME_MILLIS));
  }

  /**
   * Lets restored masters change their buckets at once. Call it after {@link #skipIdsAfterRestore},
   * in the same entry.
   */
  public void confirmRestore() {
    counters.reset(Counter.RESTORE_UNCONFIRMED);
  }

  private void raiseTo(FeatureLevel level) {
    if (level.includes(FeatureLevel.V12)) {
      PausedRetentions.pauseHidden(namespace);
    }
    counters.raiseTo(level);
    // This completes the digests and the index of a new or small cluster.
    digests.extend(ReplicaDigests.STEP_ROWS);
    offGoal.extend(OffGoalChunks.STEP_ROWS);
  }

  /** Returns the floor if it is above the id, and otherwise the id plus the floor. */
  public static long skipPast(long id, long floor) {
    return id < floor ? floor : Math.addExact(id, floor);
  }

  /** Applies one command at the time of its entry. */
  private final class CommandHandler implements Command.Cases<Result> {
    private final long nowMillis;
    private final long clusterTimeMillis;

    CommandHandler(long nowMillis, long clusterTimeMillis) {
      this.nowMillis = nowMillis;
      this.clusterTimeMillis = clusterTimeMillis;
    }

    @Override
    public Result change(Command.Change command) {
      Stamp now = new Stamp(nowMillis, clusterTimeMillis);
      if (command.change() instanceof MirrorChange mirror) {
        return mirrors.apply(mirror, now);
      }
      Result incomplete =
          new IncompleteCopies(namespace.tables()::table).refusalToCopy(command.change());
      if (incomplete != null) {
        return incomplete;
      }
      if (command.change() instanceof FileChange.Trim trim
          && new TransactionIndex(namespace.tables()::table).lacksCommitOf(trim)) {
        // It trims nothing. A refusal before the check of permissions would reveal other users'
        // paths.
        return NamespaceOperations.apply(
            new FileChange.Trim(trim.request(), trim.path(), 0), command.user(), operations, now);
      }
      return command.change() instanceof TransactionChange step
          ? transactions.apply(step, command.user(), now)
          : NamespaceOperations.apply(command.change(), command.user(), operations, now);
    }

    @Override
    public Result emptyTrash(Command.EmptyTrash command) {
      return namespace.emptyTrash(command, clusterTimeMillis);
    }

    @Override
    public Result planCopies(Command.PlanCopies command) {
      return replicaCommands.plan(command);
    }

    @Override
    public Result settleOrders(Command.SettleOrders command) {
      return replicaCommands.settle(command);
    }

    @Override
    public Result dismissReplica(Command.DismissReplica command) {
      return replicaCommands.dismiss(command);
    }

    @Override
    public Result setAside(Command.SetAside command) {
      return replicaCommands.setAside(command);
    }

    @Override
    public Result dropOrphans(Command.DropOrphans command) {
      return replicaCommands.dropOrphans(command);
    }

    @Override
    public Result openTail(Command.OpenTail command) {
      Result result = tails.openTail(command);
      recordIfOpened(result);
      return result;
    }

    /** Tells mirrors that a file may grow, so that they need not poll idle files. */
    private void recordIfOpened(@Nullable Result result) {
      if (result instanceof Result.Tail tail && tail.opened()) {
        EventRecorder events =
            EventRecorder.ifNeeded(namespace.tables(), new Stamp(nowMillis, clusterTimeMillis));
        if (events != null) {
          events.opened(tail.chunk().description().file());
        }
      }
    }

    @Override
    public Result seal(Command.Seal command) {
      Result result = seals.seal(command, nowMillis);
      if (result instanceof Result.Decided decided && decided.first()) {
        onDecision.accept(LoggedDecision.of(decided.chunk(), nowMillis));
        handovers.onSealed(command.chunk());
        FileRow carrier = handovers.carrierWithBytes(command.chunk());
        if (carrier != null) {
          lostAndFound.keepCut(carrier, carrier.edits().firstOffset(), nowMillis);
        }
        lostAndFound.removeIfEmpty(decided.chunk().description().file(), nowMillis);
      }
      recordIfOpened(result instanceof Result.Decided decided ? decided.nextTail() : null);
      return result;
    }

    @Override
    public Result planChunk(Command.PlanChunk command) {
      return tails.plan(command.predecessor());
    }

    @Override
    public Result registerServer(Command.RegisterServer command) {
      ServerRow before = registry.row(command.store());
      Result result = registration.register(command, nowMillis);
      if (result instanceof Result.Registered) {
        offGoal.onRegistered(before, Objects.requireNonNull(registry.row(command.store())));
      }
      return result;
    }

    @Override
    public Result assignDuty(Command.AssignDuty command) {
      return registration.setAdminState(command, clusterTimeMillis);
    }

    @Override
    public Result switchBalancing(Command.SwitchBalancing command) {
      counters.add(
          Counter.BALANCING_OFF, (command.on() ? 0 : 1) - counters.get(Counter.BALANCING_OFF));
      return new Result.Cleared(1);
    }

    @Override
    public Result raiseFeatureLevel(Command.RaiseFeatureLevel command) {
      raiseTo(command.level());
      return new Result.Cleared(1);
    }

    @Override
    public Result indexChunks(Command.IndexChunks command) {
      return offGoal.extend(command.rows());
    }

    @Override
    public Result extendDigests(Command.ExtendDigests command) {
      return digests.extend(command.rows());
    }

    @Override
    public Result adoptChunk(Command.AdoptChunk command) {
      Result result = salvage.adopt(command, nowMillis);
      recordIfOpened(result);
      return result;
    }

    @Override
    public Result endSalvage(Command.EndSalvage command) {
      counters.reset(Counter.SALVAGING);
      transactions.abortRestored(new Stamp(nowMillis, clusterTimeMillis));
      return new Result.Cleared(1);
    }

    @Override
    public Result confirmSeals(Command.ConfirmSeals command) {
      return seals.confirm(command);
    }

    @Override
    public Result trimExpired(Command.TrimExpired command) {
      return operations.trimExpired(command, new Stamp(nowMillis, clusterTimeMillis));
    }

    @Override
    public Result releaseExtents(Command.ReleaseExtents command) {
      return operations.releaseExtents(command);
    }

    @Override
    public Result deleteEmptied(Command.DeleteEmptied command) {
      return operations.deleteEmptied(command, new Stamp(nowMillis, clusterTimeMillis));
    }

    @Override
    public Result handOverWriters(Command.HandOverWriters command) {
      return handovers.start(command, nowMillis);
    }

    @Override
    public Result continueSnapshot(Command.ContinueSnapshot command) {
      return operations.snapshots().step(command.rows());
    }

    @Override
    public Result expireTransactions(Command.ExpireTransactions command) {
      return transactions.expire(command.rows(), new Stamp(nowMillis, clusterTimeMillis));
    }

    @Override
    public Result commitRound(Command.CommitRound command) {
      Stamp now = new Stamp(nowMillis, clusterTimeMillis);
      return transactions.commitRound(command, requests, begin -> mirrors.apply(begin, now), now);
    }

    @Override
    public Result changeImages(Command.ChangeImages command) {
      return images.apply(command);
    }

    @Override
    public Result expireEvents(Command.ExpireEvents command) {
      return feeds.expire(command.rows(), clusterTimeMillis);
    }

    @Override
    public Result reserveChunks(Command.ReserveChunks command) {
      return reservations.reserve(command.count());
    }

    @Override
    public Result publishFile(Command.PublishFile command) {
      return NamespaceOperations.publish(
          command, publisher, operations, new Stamp(nowMillis, clusterTimeMillis));
    }

    @Override
    public Result reclaim(Command.Reclaim command) {
      FileRow root = namespace.tree().row(command.root());
      if (root == null || !namespace.isDetached(root.id())) {
        return new Result.Cleared(0);
      }
      if (operations.snapshots().progress().isCopying()) {
        return new Result.Refused(Code.STALE, "a snapshot may still have to copy " + root.id());
      }
      if (root.directory()) {
        return new Result.Cleared(namespace.reclaimDirectory(root, command.rows(), nowMillis));
      }
      if (root.openTail()) {
        return new Result.Refused(
            Code.STALE, root.id() + " was deleted but its tail is not sealed yet");
      }
      int chunks = seals.reclaim(root, command.rows());
      return new Result.Cleared(
          chunks < command.rows() ? chunks + namespace.deleteRows(root) : chunks);
    }
  }
}
