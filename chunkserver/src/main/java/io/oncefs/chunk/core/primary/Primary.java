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
import io.oncefs.protocol.ChunkRequest.ReturnTurn;
import io.oncefs.protocol.FirstBatch;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest.CleanSeal;
import io.oncefs.protocol.MasterRequest.ConfirmLeader;
import io.oncefs.protocol.MasterRequest.SealChunk;
import io.oncefs.protocol.MasterRequest.SealReason;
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
  private static final long OFFER_AGAIN_NANOS = 50_000_000L;

  private final ServerContext standing;
  private final CoreSettings settings;
  private final Replica own;
  private final Pipeline pipeline;
  private final VoteCollector voting;
  private final WriterTableFetcher search;
  private final StartDeadline startBound;
  private final WriterTableReservation share;
  private final DirectWrites turns;
  private final DeferredRequests kept;
  private final PrimaryTimers timers = new PrimaryTimers();
  private final PrimaryState state = new PrimaryState();
  private final long beganNanos;

  /** Requests that wait for the seal, so that their clients find the next tail. */
  private final List<Held> held = new ArrayList<>();

  private ChunkDescription chunk;
  private boolean leaderAsked;

  /** False if the chunk ends because it is idle, so that the file needs no new tail yet. */
  private boolean successorWanted = true;

  private @Nullable PrepareSender sending;

  /** Null until the writer table is there. */
  private @Nullable AppendSequencer desk;

  /** A held request. It gets {@code reply} if the batch {@code rests} commits after all. */
  private record Held(Consumer<ChunkReply> to, @Nullable ChunkReply reply, long rests) {}

  public Primary(ServerContext standing, Replica own, ChunkDescription chunk, long now) {
    invariant(
        chunk.primary().store().equals(standing.store()), "%s is led by another store", chunk);
    this.standing = standing;
    this.settings = standing.settings();
    this.own = own;
    this.chunk = chunk;
    this.pipeline = new Pipeline(chunk.replicas().size(), now);
    this.voting = new VoteCollector(standing, own, pipeline);
    this.search = new WriterTableFetcher(standing.store(), chunk);
    this.startBound = new StartDeadline(settings.startNanos(), now);
    this.share = new WriterTableReservation(standing.tables(), now);
    this.kept = new DeferredRequests(chunk.chunk(), settings.startNanos() / 4, timers);
    this.turns = new DirectWrites(settings.turns(), chunk.replicas().size(), pipeline, kept, state);
    this.beganNanos = now;
  }

  /** Begins to learn the writer table. */
  public void begin(long now, Effects effects) {
    timers.start(ChunkTimer.START, settings.startNanos(), effects);
    if (chunk.predecessor() == null) {
      start(WriterTable.EMPTY, now, effects);
    } else {
      search.ask(effects);
    }
  }

  private void start(WriterTable table, long now, Effects effects) {
    state.enter(Phase.STARTING);
    WriterState fold = WriterState.of(table, now);
    if (!share.hasRoom(fold.memoryBytes())) {
      // Another server may have the memory for it; the master asks one.
      askSeal(SealReason.TAIL_NOT_STARTED, effects);
      return;
    }
    startBound.came(table, now);
    sending = new PrepareSender(chunk, new FirstBatch(chunk, table), own, pipeline, settings);
    desk = new AppendSequencer(standing, chunk, fold, pipeline, now);
    pipeline.first(now);
    if (!startBound.isLarge()) {
      admitKept(now, effects);
    }
  }

  private void admitKept(long now, Effects effects) {
    for (DeferredRequests.Kept each : kept.take()) {
      if (each.request() instanceof CommittedLength) {
        length(each.request(), each.answer(), now, effects);
      } else {
        admit(each.request(), each.answer(), now, effects);
      }
    }
  }

  /** A writer's request. */
  public void admit(ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
    AppendSequencer table = desk;
    boolean own = turns.isOwn(request);
    if (own) {
      pipeline.othersHaveVoted(now);
      commit(now, effects);
    }
    if (request instanceof ReturnTurn returned) {
      takeBack(returned, now, effects);
      effects.reply(answer, new ChunkReply.Done());
    } else if (!state.isBefore(Phase.REDIRECTING)) {
      effects.reply(answer, Refusals.notTail(chunk.chunk()));
    } else if (!state.isBefore(Phase.CLOSING)) {
      hold(answer);
    } else if (table == null || (state.is(Phase.STARTING) && startBound.isLarge())) {
      kept.keep(request, answer, now, effects);
    } else if (own) {
      share.used(now);
      store((Append) request, table.decideAlone((Append) request, now), answer, now, effects);
    } else if (turns.isOut()) {
      kept.keep(request, answer, now, effects);
    } else {
      share.used(now);
      turns.admits(request, now);
      tell(table.decide(request, now), answer, effects);
    }
  }

  /**
   * What the writer whose turn it is has sent to the others: here, too, or nothing is at its LSN.
   */
  private void store(
      Append own, AdmissionResult verdict, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (sending != null && sending.sendHere(Objects.requireNonNull(own.prepared()), now, effects)) {
      turns.storing();
      pipeline.await(verdict.rests(), new PendingReply(answer, verdict.reply()));
      return;
    }
    tell(verdict, answer, effects);
    if (state.is(Phase.SERVING)) {
      askSeal(SealReason.REQUESTED, effects);
    }
  }

  /** A late copy of what was heard already does not count. */
  private void takeBack(ReturnTurn returned, long now, Effects effects) {
    if (!turns.isOut()) {
      return;
    }
    if (!returned.everywhere()) {
      askSeal(SealReason.REQUESTED, effects);
    } else if (returned.at().equals(pipeline.sentEnd())) {
      turns.returned();
      pipeline.othersHaveVoted(now);
      commit(now, effects);
      admitKept(now, effects);
    }
  }

  /**
   * How long what is committed is. A writer may have been told of more than is known here while it
   * has the turn.
   */
  public void length(ChunkRequest request, Consumer<ChunkReply> answer, long now, Effects effects) {
    if (turns.knowsLength()) {
      effects.reply(
          answer,
          new ChunkReply.CommittedTo(
              pipeline.committedAt().length(), pipeline.idleMillis(now), own.appendedMillis()));
    } else if (state.is(Phase.SERVING)) {
      kept.keep(request, answer, now, effects);
    } else if (!state.isBefore(Phase.REDIRECTING)) {
      effects.reply(answer, Refusals.notTail(chunk.chunk()));
    } else {
      hold(answer);
    }
  }

  private void tell(AdmissionResult verdict, Consumer<ChunkReply> answer, Effects effects) {
    if (verdict.chunkFull()) {
      state.enter(Phase.CLOSING);
      held.add(new Held(answer, verdict.reply(), verdict.rests()));
    } else if (verdict.rests() < pipeline.committedAt().lsn()) {
      effects.reply(answer, verdict.reply());
    } else {
      pipeline.await(verdict.rests(), new PendingReply(answer, verdict.reply()));
    }
  }

  /** All that waited has been heard: sends what may go, and looks after what is overdue. */
  public void endOfDrain(long now, Effects effects) {
    lookAtVotes(now, effects);
    lookAtStart(now, effects);
    lookAtMemory(now, effects);
    flush(now, effects);
    if (!leaderAsked && state.is(Phase.SERVING) && (pipeline.isDue(chunk) || share.isAged(now))) {
      leaderAsked = true;
      effects.add(new Effect.AskMaster(MasterQuery.LEADER, new ConfirmLeader(chunk.chunk())));
    }
    if ((pipeline.sentCount() > 0 || turns.isOut()) && isLeading()) {
      timers.start(ChunkTimer.SILENCE, voting.lookNanos(), effects);
    }
    if (sending != null && sending.mayAnnounce()) {
      timers.start(ChunkTimer.COMMIT_NOTICE, settings.commitNoticeNanos(), effects);
    }
    if (state.is(Phase.CLOSING) && pipeline.isIdle()) {
      close(now, effects);
    }
  }

  private void lookAtVotes(long now, Effects effects) {
    if (!timers.takeDue(ChunkTimer.SILENCE) || !started()) {
      return;
    }
    if (turns.isOut()) {
      // No replica is to blame for a writer that says nothing.
      if (turns.isOverdue(now, voting.boundNanos(), settings.silenceMaxNanos())) {
        askSeal(SealReason.REQUESTED, effects);
      }
    } else if (voting.isOverdue(now)) {
      askSeal(SealReason.REPLICA_SILENT, effects);
    }
  }

  private void lookAtStart(long now, Effects effects) {
    if (!timers.takeDue(ChunkTimer.START)) {
      return;
    }
    if (!started()) {
      long left = startBound.leftNanos(now);
      if (left <= 0) {
        askSeal(SealReason.TAIL_NOT_STARTED, effects);
      } else {
        timers.start(ChunkTimer.START, left, effects);
      }
    }
  }

  private void lookAtMemory(long now, Effects effects) {
    if (timers.takeDue(ChunkTimer.TABLE_MEMORY) && state.is(Phase.SERVING) && share.mustGo(now)) {
      successorWanted = false;
      state.enter(Phase.CLOSING);
    }
    if (!state.isBefore(Phase.CLOSING) && share.isSmall()) {
      // It will leave memory soon; if it counted until then, others would go in its place.
      share.gone();
    } else if (desk != null) {
      share.is(desk.memoryBytes());
    }
    if (isLeading()) {
      timers.start(ChunkTimer.TABLE_MEMORY, share.lookNanos(), effects);
    }
  }

  /** It is let go of: its table leaves memory. */
  public void end() {
    share.gone();
  }

  /** There is a leader, so a chunk that is due can end without stalling its writers. */
  public void onLeaderConfirmed(long now) {
    if (state.is(Phase.SERVING)) {
      state.enter(Phase.CLOSING);
      successorWanted = !share.isCold(now);
    }
  }

  private boolean started() {
    return pipeline.committedAt().lsn() > 0;
  }

  private void flush(long now, Effects effects) {
    if (sending != null && isLeading()) {
      sending.flush(now, effects);
    }
  }

  /** What a replica, this server's own included, says to a prepare. */
  public void onVote(AwaitedReply.VoteOf of, ChunkReply reply, long now, Effects effects) {
    if (reply instanceof ChunkReply.Vote vote) {
      if (!voting.vote(of, vote.prepared(), now)) {
        askSeal(SealReason.REPLICA_BROKEN, effects);
      }
      if (turns.isOut()) {
        turns.stored(vote.prepared(), state.is(Phase.SERVING), now, effects);
      }
      commit(now, effects);
    } else if (of.lsn() == 0
        && state.is(Phase.STARTING)
        && sending != null
        && mayBeOfferedAgain(reply)) {
      sending.mayOfferAgain(of.replica());
      timers.start(ChunkTimer.OFFER_AGAIN, OFFER_AGAIN_NANOS, effects);
    } else {
      onBroken(effects);
    }
  }

  /** A prepare will get no answer. */
  public void onBroken(Effects effects) {
    askSeal(pipeline.hasBegun() ? SealReason.REPLICA_BROKEN : SealReason.TAIL_NOT_STARTED, effects);
  }

  private static boolean mayBeOfferedAgain(ChunkReply reply) {
    return reply instanceof Refused refused
        && (refused.code() == Code.NOT_REGISTERED || refused.code() == Code.UNAVAILABLE);
  }

  private void commit(long now, Effects effects) {
    for (InflightBatch each = voting.commitNext(now); each != null; each = voting.commitNext(now)) {
      turns.answer(each, state.is(Phase.SERVING) && voting.isQuick(), now, effects);
      if (state.is(Phase.STARTING)) {
        state.enter(Phase.SERVING);
        if (sending != null) {
          sending.started();
        }
        admitKept(now, effects);
      }
    }
  }

  /** Everything is committed: fences the local replica, then asks for a seal at that position. */
  private void close(long now, Effects effects) {
    Position at = pipeline.committedAt();
    invariant(own.staged().equals(at), "%s: own replica at %s, c is %s", chunk, own.staged(), at);
    stopSending(Phase.SEALING);
    double seconds = Math.max(1, now - beganNanos) / 1e9;
    CleanSeal clean = new CleanSeal(at, Math.max(1, (long) (at.length() / seconds)));
    boolean wanted = successorWanted || !held.isEmpty();
    SealChunk seal = new SealChunk(chunk.chunk(), SealReason.CHUNK_FULL, clean, wanted);
    own.fenceThen(new Effect.AskMaster(MasterQuery.SEAL, seal), effects);
    sealAsked(SealReason.CHUNK_FULL, effects);
  }

  /**
   * Something failed: admits nothing more, and asks the masters to seal the chunk where they can.
   */
  private void askSeal(SealReason reason, Effects effects) {
    if (!state.isBefore(Phase.SEALING)) {
      return;
    }
    stopSending(Phase.SEALING);
    boolean wanted = !held.isEmpty() || hasWaiting();
    effects.add(
        new Effect.AskMaster(MasterQuery.SEAL, new SealChunk(chunk.chunk(), reason, null, wanted)));
    sealAsked(reason, effects);
  }

  private boolean hasWaiting() {
    for (InflightBatch each : pipeline.underWay()) {
      if (!each.waiting().isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private void sealAsked(SealReason reason, Effects effects) {
    standing.meter().sealAsked(reason);
    effects.timer(ChunkTimer.SEAL_BOUND, settings.sealWaitNanos());
  }

  /** Holds every request whose batch has not been sent. */
  private void stopSending(Phase next) {
    state.enter(next);
    kept.take().forEach(each -> hold(each.answer()));
    pipeline.dropUnsent().forEach(round -> round.waiting().forEach(each -> hold(each.to())));
  }

  private void hold(Consumer<ChunkReply> answer) {
    held.add(new Held(answer, null, AdmissionResult.NOTHING));
  }

  /** Answers every waiting request. Those that were not committed are sent to the next tail. */
  private void release(Effects effects) {
    for (InflightBatch each : pipeline.underWay()) {
      each.waiting().forEach(waiter -> hold(waiter.to()));
      each.waiting().clear();
    }
    for (Held each : held) {
      ChunkReply reply = each.rests() < pipeline.committedAt().lsn() ? each.reply() : null;
      effects.reply(each.to(), reply == null ? Refusals.notTail(chunk.chunk()) : reply);
    }
    held.clear();
  }

  /** Stops holding requests for a seal that was refused or takes too long. */
  private void redirect(Effects effects) {
    release(effects);
    askSeal(SealReason.REQUESTED, effects);
    if (state.is(Phase.SEALING)) {
      state.enter(Phase.REDIRECTING);
    }
  }

  /** The local replica accepts no more prepares, because somebody else is sealing the chunk. */
  public void fencedHere(Effects effects) {
    if (isLeading()) {
      stopSending(Phase.FENCED);
      effects.timer(ChunkTimer.SEAL_BOUND, settings.sealWaitNanos());
    }
  }

  /** The chunk is sealed, so waiting clients must go to the next tail. */
  public void sealed(Effects effects) {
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
        && tail.description().primary().store().equals(standing.store())) {
      effects.add(new Effect.OpenHere(tail.description()));
    }
  }

  /** Whether it still sends prepares. */
  public boolean isLeading() {
    return state.isBefore(Phase.FENCED);
  }

  /** What the master knows of this chunk by now. */
  public void onDescribed(MasterReply reply, Effects effects) {
    if (!state.is(Phase.LEARNING)) {
      return;
    }
    if (reply instanceof MasterReply.Chunk known && known.chunk().isOpen()) {
      chunk = known.chunk().description();
      search.located(chunk);
      search.ask(effects);
    } else {
      timers.start(ChunkTimer.TABLE, OFFER_AGAIN_NANOS, effects);
    }
  }

  /** The writer table, or none from whom it was asked. */
  public void onWriters(
      AwaitedReply.Writers awaited, @Nullable ChunkReply reply, long now, Effects effects) {
    if (!state.is(Phase.LEARNING) || !search.isCurrent(awaited)) {
      return;
    }
    if (reply instanceof ChunkReply.Writers found && WriterTableChecks.isSound(found.table())) {
      start(found.table(), now, effects);
    } else if (reply instanceof Refused refused && refused.code() == Code.IN_HAND) {
      startBound.comes(now);
      search.askAgain(effects);
    } else {
      search.ask(effects);
    }
  }

  /** A timer of this chunk ran out. */
  public void onTimer(ChunkTimer timer, Effects effects) {
    timers.ranOut(timer);
    switch (timer) {
      case COMMIT_NOTICE -> {
        if (sending != null) {
          sending.announce(effects);
        }
      }
      case KEPT -> kept.tell(effects);
      case TABLE -> {
        if (state.is(Phase.LEARNING)) {
          search.goOn(effects);
        }
      }
      case OFFER_AGAIN -> {
        if (sending != null && state.is(Phase.STARTING)) {
          sending.offerAgain(effects);
        }
      }
      case SEAL_BOUND -> redirect(effects);
      case SILENCE, START, TABLE_MEMORY -> timers.setDue(timer);
      case RETIRE, LOOKUP -> {} // the core's own
    }
  }

  /** The writer table as of this position, if that is where everything admitted ends. */
  public @Nullable WriterTable tableAt(Position at, long now) {
    return desk == null ? null : desk.tableAt(at, now);
  }

  /** How long it has had a writer table. */
  public long writersForNanos(long now) {
    return desk == null ? 0 : desk.heldNanos(now);
  }

  ChunkId chunk() {
    return chunk.chunk();
  }
}
