package io.oncefs.chunk.core.primary;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.chunk.core.context.CoreSettings;
import io.oncefs.chunk.core.context.Refusals;
import io.oncefs.chunk.core.context.ServerContext;
import io.oncefs.chunk.core.effect.AwaitedReply;
import io.oncefs.chunk.core.effect.ChunkTimer;
import io.oncefs.chunk.core.effect.Effect;
import io.oncefs.chunk.core.effect.Effects;
import io.oncefs.chunk.core.effect.MasterQuery;
import io.oncefs.chunk.core.primary.PrimaryState.Phase;
import io.oncefs.chunk.core.replica.Replica;
import io.oncefs.chunk.core.writers.WriterState;
import io.oncefs.chunk.core.writers.WriterTableChecks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.Position;
import io.oncefs.protocol.ChunkDescription;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkReply.Refused.Code;
import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.CommittedLength;
import io.oncefs.protocol.ChunkRequest.PrepareParts;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.CleanSeal;
import io.oncefs.protocol.MasterRequest.ConfirmLeader;
import io.oncefs.protocol.MasterRequest.SealChunk;
import io.oncefs.protocol.MasterRequest.SealReason;
import io.oncefs.protocol.TimeMarks;
import io.oncefs.protocol.WriterTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the two-phase commit of one open chunk. It admits appends, groups them into batches,
 * sends prepares, and acknowledges what all replicas have voted for. When the chunk is full or a
 * replica fails, it asks the masters for a seal. {@link PrimaryState} lists its states.
 */
public final class Primary {
  private static final long RETRY_NANOS = 50_000_000L;

  private final ServerContext context;
  private final CoreSettings settings;
  private final Replica localReplica;
  private final Pipeline pipeline;
  private final VoteCollector votes;
  private final WriterTableFetcher tableFetcher;
  private final StartDeadline startDeadline;
  private final WriterTableReservation reservation;
  private final DirectWrites directWrites;
  private final TransactionRounds rounds;
  private final DeferredRequests deferred;
  private final PrimaryTimers timers = new PrimaryTimers();
  private final PrimaryState state = new PrimaryState();
  private final long createdNanos;

  /** Requests that wait for the seal, so that their clients find the next tail. */
  private final List<Held> held = new ArrayList<>();

  private ChunkDescription chunk;
  private boolean leaderAsked;

  /** False if the chunk ends because it is idle, so that the file needs no new tail yet. */
  private boolean successorWanted = true;

  /** The reply to the requests that this chunk does not take, or null for the usual one. */
  private @Nullable Refused endRefusal;

  private @Nullable PrepareSender sender;

  /** Null until the writer table has arrived. */
  private @Nullable AppendSequencer sequencer;

  /**
   * A held request. It gets {@code reply} if the batch at {@code dependsOnLsn} commits after all.
   */
  private record Held(Consumer<ChunkReply> to, @Nullable ChunkReply reply, long dependsOnLsn) {}

  public Primary(ServerContext context, Replica localReplica, ChunkDescription chunk, long now) {
    invariant(chunk.primary().store().equals(context.store()), "%s is led by another store", chunk);
    this.context = context;
    this.settings = context.settings();
    this.localReplica = localReplica;
    this.chunk = chunk;
    this.pipeline = new Pipeline(chunk.replicas().size(), now);
    this.votes = new VoteCollector(context, localReplica, pipeline);
    this.tableFetcher = new WriterTableFetcher(context.store(), chunk);
    this.startDeadline = new StartDeadline(settings.startNanos(), now);
    this.reservation = new WriterTableReservation(context.tables(), now);
    this.deferred = new DeferredRequests(chunk.chunk(), settings.startNanos() / 4, timers);
    this.directWrites =
        new DirectWrites(
            settings.directWrites(),
            chunk.replicas().size(),
            pipeline,
            deferred,
            state,
            new Steps());
    this.rounds = new TransactionRounds(pipeline);
    this.createdNanos = now;
  }

  /** Starts to fetch the writer table. */
  public void begin(long now, Effects effects) {
    timers.start(ChunkTimer.START, settings.startNanos(), effects);
    if (chunk.predecessor() == null) {
      start(WriterTable.EMPTY, now, effects);
    } else {
      tableFetcher.askNext(effects);
    }
  }

  private void start(WriterTable table, long now, Effects effects) {
    state.enter(Phase.STARTING);
    WriterState writerState = WriterState.of(table, now);
    if (!reservation.hasRoom(writerState.memoryBytes())) {
      // The master opens the next tail elsewhere, where there may be enough memory.
      endRefusal = Refusals.noTableMemory(writerState.memoryBytes());
      context.meter().writerTableFull(chunk.file());
      requestSeal(SealReason.TAIL_NOT_STARTED, effects);
      return;
    }
    startDeadline.onTableReceived(table, now);
    sender =
        new PrepareSender(chunk, new FirstBatch(chunk, table), localReplica, pipeline, settings);
    sequencer = new AppendSequencer(context, chunk, writerState, pipeline, now);
    pipeline.addFirstBatch(now);
    if (!startDeadline.isLarge()) {
      admitDeferred(now, effects);
    }
  }

  private void admitDeferred(long now, Effects effects) {
    for (DeferredRequests.Entry each : deferred.take()) {
      if (each.request() instanceof CommittedLength) {
        onCommittedLength(each.request(), each.answer(), now, effects);
      } else {
        admit(each.request(), each.answer(), now, effects);
      }
    }
  }

  /** Handles a request of a writer, or a round of transactions. */
  public void admit(ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (request instanceof PrepareParts parts) {
      onRoundCommitted(parts.decidedLsn(), now, effects);
    }
    if (directWrites.intercepts(request)) {
      directWrites.onRequest(request, answer, now, effects);
    } else if (mayAdmit(request, answer, now, effects)) {
      reservation.touch(now);
      directWrites.observe(request, now);
      AdmissionResult result =
          request instanceof PrepareParts parts
              ? rounds.admit(chunk, parts, now)
              : Objects.requireNonNull(sequencer).decide(request, now);
      respond(result, answer, effects);
    }
  }

  /** Commits the undecided batch if it ends at this LSN, and admits what waited for it. */
  public void onRoundCommitted(long decidedLsn, long now, Effects effects) {
    if (rounds.onCommitted(decidedLsn)) {
      commit(now, effects);
      admitDeferred(now, effects);
    }
  }

  /** Whether the phase allows admission. If not, the request is refused, held or deferred. */
  private boolean mayAdmit(
      ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (!state.isBefore(Phase.REDIRECTING)) {
      effects.reply(answer, endRefusal());
    } else if (!state.isBefore(Phase.CLOSING)) {
      hold(answer);
    } else if (sequencer == null
        || rounds.defers(request)
        || (state.is(Phase.STARTING) && startDeadline.isLarge())) {
      deferred.add(request, answer, now, effects);
    } else {
      return true;
    }
    return false;
  }

  /**
   * Answers with the committed length. Waits during a direct write or an undecided round, because
   * the writer or the masters may know a greater one.
   */
  public void onCommittedLength(
      ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (directWrites.knowsLength() && rounds.knowsLength()) {
      effects.reply(
          answer,
          new ChunkReply.CommittedTo(
              pipeline.committedAt().length(),
              pipeline.idleMillis(now),
              localReplica.appendedMillis(),
              request instanceof CommittedLength asked && asked.withTimes()
                  ? localReplica.timeMarks().cutTo(pipeline.committedAt().length())
                  : TimeMarks.NONE));
    } else if (state.is(Phase.SERVING)) {
      deferred.add(request, answer, now, effects);
    } else if (!state.isBefore(Phase.REDIRECTING)) {
      effects.reply(answer, endRefusal());
    } else {
      hold(answer);
    }
  }

  private void respond(AdmissionResult result, Consumer<ChunkReply> answer, Effects effects) {
    if (result.reply() instanceof Refused refused && refused.code() == Code.TOO_MANY_WRITERS) {
      context.meter().writerTableFull(chunk.file());
    }
    if (result.chunkFull()) {
      state.enter(Phase.CLOSING);
      held.add(new Held(answer, result.reply(), result.dependsOnLsn()));
    } else if (result.dependsOnLsn() < pipeline.committedAt().lsn()) {
      effects.reply(answer, result.reply());
    } else {
      pipeline.await(result.dependsOnLsn(), new PendingReply(answer, result.reply()));
    }
  }

  /** Handles expired timers and sends batches. Called after all queued events have been handled. */
  public void endOfDrain(long now, Effects effects) {
    checkVotes(now, effects);
    checkStartDeadline(now, effects);
    checkMemory(now, effects);
    flush(now, effects);
    if (!leaderAsked
        && state.is(Phase.SERVING)
        && (pipeline.isAtCapacity(chunk) || reservation.isAged(now))) {
      leaderAsked = true;
      effects.add(new Effect.AskMaster(MasterQuery.LEADER, new ConfirmLeader(chunk.chunk())));
    }
    if ((pipeline.sentCount() > 0 || directWrites.isGranted()) && isLeading()) {
      timers.start(ChunkTimer.VOTE_CHECK, votes.checkIntervalNanos(), effects);
    }
    if (sender != null && sender.hasUnannouncedCommit()) {
      timers.start(ChunkTimer.COMMIT_NOTICE, settings.commitNoticeNanos(), effects);
    }
    if (state.is(Phase.CLOSING) && pipeline.isIdle()) {
      close(now, effects);
    }
  }

  private void checkVotes(long now, Effects effects) {
    if (!timers.takeDue(ChunkTimer.VOTE_CHECK) || !isStarted()) {
      return;
    }
    if (directWrites.isGranted()) {
      // A silent writer is not the fault of any replica.
      if (directWrites.isOverdue(now, votes.timeoutNanos(), settings.votes().maxNanos())) {
        requestSeal(SealReason.REQUESTED, effects);
      }
    } else if (votes.isOverdue(now)) {
      requestSeal(SealReason.REPLICA_SILENT, effects);
    } else if (rounds.isOverdue(now, settings.votes().maxNanos())) {
      requestSeal(SealReason.REQUESTED, effects);
    }
  }

  private void checkStartDeadline(long now, Effects effects) {
    if (!timers.takeDue(ChunkTimer.START)) {
      return;
    }
    if (!isStarted()) {
      long left = startDeadline.remainingNanos(now);
      if (left <= 0) {
        requestSeal(SealReason.TAIL_NOT_STARTED, effects);
      } else {
        timers.start(ChunkTimer.START, left, effects);
      }
    }
  }

  private void checkMemory(long now, Effects effects) {
    if (timers.takeDue(ChunkTimer.TABLE_MEMORY)
        && state.is(Phase.SERVING)
        && reservation.mustClose(now)) {
      successorWanted = false;
      state.enter(Phase.CLOSING);
    }
    if (!state.isBefore(Phase.CLOSING) && reservation.isSmall()) {
      // The table leaves memory soon. If it still counted, other chunks would be closed needlessly.
      reservation.release();
    } else if (sequencer != null) {
      reservation.resize(sequencer.memoryBytes());
    }
    if (isLeading()) {
      timers.start(ChunkTimer.TABLE_MEMORY, reservation.checkIntervalNanos(), effects);
    }
  }

  /** Releases the memory reservation when this primary is discarded. */
  public void end() {
    reservation.release();
  }

  /** Starts to close the chunk. A leader is available, so the seal does not stall the writers. */
  public void onLeaderConfirmed(long now) {
    if (state.is(Phase.SERVING)) {
      state.enter(Phase.CLOSING);
      successorWanted = !reservation.isCold(now);
    }
  }

  private boolean isStarted() {
    return pipeline.committedAt().lsn() > 0;
  }

  private void flush(long now, Effects effects) {
    if (sender != null && isLeading()) {
      sender.flush(now, effects);
    }
  }

  /** Handles the reply to a prepare from any replica, including the local one. */
  public void onVote(AwaitedReply.VoteOf awaited, ChunkReply reply, long now, Effects effects) {
    if (reply instanceof ChunkReply.Vote vote) {
      if (!votes.vote(awaited, vote.prepared(), now)) {
        requestSeal(SealReason.REPLICA_BROKEN, effects);
      }
      if (directWrites.isGranted()) {
        directWrites.onStored(vote.prepared(), state.is(Phase.SERVING), now, effects);
      }
      commit(now, effects);
      rounds.vote(now, effects);
    } else if (awaited.lsn() == 0
        && state.is(Phase.STARTING)
        && sender != null
        && isRetryable(reply)) {
      sender.scheduleResend(awaited.replica());
      timers.start(ChunkTimer.RESEND_FIRST_BATCH, RETRY_NANOS, effects);
    } else {
      onPrepareFailed(effects);
    }
  }

  /** Handles a prepare that failed or got no reply. */
  public void onPrepareFailed(Effects effects) {
    requestSeal(
        pipeline.allHaveFirstBatch() ? SealReason.REPLICA_BROKEN : SealReason.TAIL_NOT_STARTED,
        effects);
  }

  private static boolean isRetryable(ChunkReply reply) {
    return reply instanceof Refused refused
        && (refused.code() == Code.NOT_REGISTERED || refused.code() == Code.UNAVAILABLE);
  }

  private void commit(long now, Effects effects) {
    for (InflightBatch each = votes.commitNext(now); each != null; each = votes.commitNext(now)) {
      directWrites.sendReplies(each, state.is(Phase.SERVING) && votes.isQuick(), now, effects);
      if (state.is(Phase.STARTING)) {
        state.enter(Phase.SERVING);
        if (sender != null) {
          sender.onFirstBatchCommitted();
        }
        admitDeferred(now, effects);
      }
    }
  }

  /** Everything is committed: fences the local replica, then asks for a seal at that position. */
  private void close(long now, Effects effects) {
    Position at = pipeline.committedAt();
    invariant(
        localReplica.staged().equals(at),
        "%s: the local replica is at %s, but the committed position is %s",
        chunk,
        localReplica.staged(),
        at);
    stopSending(Phase.SEALING);
    double seconds = Math.max(1, now - createdNanos) / 1e9;
    CleanSeal clean =
        new CleanSeal(
            at,
            Math.max(1, (long) (at.length() / seconds)),
            Math.max(
                rounds.waitingBytes(), sequencer == null ? 0 : sequencer.waitingRecordBytes()));
    boolean wanted = successorWanted || !held.isEmpty();
    SealChunk seal = new SealChunk(chunk.chunk(), SealReason.CHUNK_FULL, clean, wanted);
    localReplica.fenceThen(new Effect.AskMaster(MasterQuery.SEAL, seal), effects);
    onSealRequested(SealReason.CHUNK_FULL, effects);
  }

  /** Stops admitting after a failure, and asks the masters to choose the chunk's end. */
  private void requestSeal(SealReason reason, Effects effects) {
    if (!state.isBefore(Phase.SEALING)) {
      return;
    }
    stopSending(Phase.SEALING);
    boolean wanted = !held.isEmpty() || hasWaiting();
    effects.add(
        new Effect.AskMaster(MasterQuery.SEAL, new SealChunk(chunk.chunk(), reason, null, wanted)));
    onSealRequested(reason, effects);
  }

  private boolean hasWaiting() {
    for (InflightBatch each : pipeline.inFlight()) {
      if (!each.waiting().isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private void onSealRequested(SealReason reason, Effects effects) {
    context.meter().sealRequested(reason);
    effects.timer(ChunkTimer.SEAL_TIMEOUT, settings.sealWaitNanos());
  }

  /** Holds every request whose batch has not been sent. */
  private void stopSending(Phase next) {
    state.enter(next);
    deferred.take().forEach(each -> hold(each.answer()));
    pipeline.dropUnsent().forEach(batch -> batch.waiting().forEach(each -> hold(each.to())));
  }

  private Refused endRefusal() {
    return endRefusal == null ? Refusals.notTail(chunk.chunk()) : endRefusal;
  }

  private void hold(Consumer<ChunkReply> answer) {
    held.add(new Held(answer, null, AdmissionResult.NOTHING));
  }

  /** Answers every waiting request. Those that were not committed are sent to the next tail. */
  private void release(Effects effects) {
    for (InflightBatch each : pipeline.inFlight()) {
      each.waiting().forEach(waiter -> hold(waiter.to()));
      each.waiting().clear();
    }
    for (Held each : held) {
      ChunkReply reply = each.dependsOnLsn() < pipeline.committedAt().lsn() ? each.reply() : null;
      effects.reply(each.to(), reply == null ? endRefusal() : reply);
    }
    held.clear();
  }

  /** Stops holding requests for a seal that was refused or takes too long. */
  private void redirect(Effects effects) {
    release(effects);
    requestSeal(SealReason.REQUESTED, effects);
    if (state.is(Phase.SEALING)) {
      state.enter(Phase.REDIRECTING);
    }
  }

  /** The local replica accepts no more prepares, because another server is sealing the chunk. */
  public void onFenced(Effects effects) {
    if (isLeading()) {
      stopSending(Phase.FENCED);
      effects.timer(ChunkTimer.SEAL_TIMEOUT, settings.sealWaitNanos());
    }
  }

  /** The chunk is sealed, so waiting clients must go to the next tail. */
  public void onSealed(Effects effects) {
    if (!state.is(Phase.ENDED)) {
      stopSending(Phase.ENDED);
      release(effects);
      effects.timer(ChunkTimer.RETIRE, settings.retireNanos());
    }
  }

  /** Handles the answer to the seal request, and starts the next tail if this server leads it. */
  public void onSealAnswer(MasterReply reply, Effects effects) {
    if (!(reply instanceof MasterReply.SealDecided decided)) {
      redirect(effects);
      return;
    }
    ChunkInfo tail = decided.nextTail();
    if (tail != null
        && tail.isOpen()
        && tail.description().primary().store().equals(context.store())) {
      effects.add(new Effect.OpenLocally(tail.description()));
    }
  }

  /** Whether it still sends prepares. */
  public boolean isLeading() {
    return state.isBefore(Phase.FENCED);
  }

  /** Handles the master's current description of this chunk. */
  public void onDescribed(MasterReply reply, Effects effects) {
    if (!state.is(Phase.LEARNING)) {
      return;
    }
    if (reply instanceof MasterReply.Chunk known && known.chunk().isOpen()) {
      chunk = known.chunk().description();
      tableFetcher.setLocations(chunk);
      tableFetcher.askNext(effects);
    } else {
      timers.start(ChunkTimer.FETCH_TABLE, RETRY_NANOS, effects);
    }
  }

  /** Handles the reply to a request for the writer table. The reply is null if the call failed. */
  public void onWriters(
      AwaitedReply.Writers awaited, @Nullable ChunkReply reply, long now, Effects effects) {
    if (!state.is(Phase.LEARNING) || !tableFetcher.isCurrent(awaited)) {
      return;
    }
    if (reply instanceof ChunkReply.Writers found && WriterTableChecks.isValid(found.table())) {
      start(found.table(), now, effects);
    } else if (reply instanceof Refused refused && refused.code() == Code.IN_HAND) {
      startDeadline.onTableLoading(now);
      tableFetcher.askAgain(effects);
    } else {
      tableFetcher.askNext(effects);
    }
  }

  /** Handles an expired timer. */
  public void onTimer(ChunkTimer timer, Effects effects) {
    timers.onExpired(timer);
    switch (timer) {
      case COMMIT_NOTICE -> {
        if (sender != null) {
          sender.announce(effects);
        }
      }
      case DEFERRED_TIMEOUT -> deferred.onTimeout(effects);
      case FETCH_TABLE -> {
        if (state.is(Phase.LEARNING)) {
          tableFetcher.resume(effects);
        }
      }
      case RESEND_FIRST_BATCH -> {
        if (sender != null && state.is(Phase.STARTING)) {
          sender.resendFirstBatch(effects);
        }
      }
      case SEAL_TIMEOUT -> redirect(effects);
      case VOTE_CHECK, START, TABLE_MEMORY -> timers.setDue(timer);
      case RETIRE, LOOKUP -> {} // ChunkCore handles these.
    }
  }

  /** Returns the writer table if this position is the end of everything admitted, or else null. */
  public @Nullable WriterTable tableAt(Position at, long now) {
    return sequencer == null ? null : sequencer.tableAt(at, now);
  }

  /** Returns how long this primary has had the writer table. */
  public long writerTableAgeNanos(long now) {
    return sequencer == null ? 0 : sequencer.ageNanos(now);
  }

  ChunkId chunk() {
    return chunk.chunk();
  }

  /** Lets {@link DirectWrites} use the steps of the ordinary path. */
  private final class Steps implements DirectWrites.Coordinator {
    @Override
    public boolean mayAdmit(
        ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
      return Primary.this.mayAdmit(request, answer, now, effects);
    }

    @Override
    public boolean prepareLocally(
        Append append, Consumer<ChunkReply> answer, long now, Effects effects) {
      reservation.touch(now);
      AdmissionResult result = Objects.requireNonNull(sequencer).decideAlone(append, now);
      if (sender != null
          && sender.prepareLocally(Objects.requireNonNull(append.prepared()), now, effects)) {
        pipeline.await(result.dependsOnLsn(), new PendingReply(answer, result.reply()));
        return true;
      }
      respond(result, answer, effects);
      return false;
    }

    @Override
    public void commit(long now, Effects effects) {
      Primary.this.commit(now, effects);
    }

    @Override
    public void admitDeferred(long now, Effects effects) {
      Primary.this.admitDeferred(now, effects);
    }

    @Override
    public void requestSeal(Effects effects) {
      Primary.this.requestSeal(SealReason.REQUESTED, effects);
    }
  }
}
