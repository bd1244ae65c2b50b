package io.oncefs.client.session.write;

import io.oncefs.client.core.Appended;
import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failures;
import io.oncefs.client.core.Tail;
import io.oncefs.client.core.WriterEffect;
import io.oncefs.client.core.WriterSession;
import io.oncefs.client.core.WriterSettings;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.context.ClientContext;
import io.oncefs.common.Id128;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import io.oncefs.protocol.RecordedResult;
import io.oncefs.protocol.WriterRow;
import io.oncefs.runtime.Timer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One writer of one file, from anywhere: runs a {@link WriterSession} on the client's loop. Public
 * methods may be called from any thread; appends are taken in the order of the calls. Futures
 * complete on the loop, with {@link io.oncefs.client.session.common.OperationFailed} if not well.
 */
public final class AppendSession {
  private final ClientContext context;
  private final FileTail tails;
  private final WriterId writer;
  private final WriterSession<AppendTicket> session;
  private final RecordSearch search;
  private final DuplicateResolver repeats;
  private final SequenceResolver resolving;
  private final AppendQueue asked;
  private final Outside outside = new Outside();
  private final FlushTracker flushes;

  /** For each run of sequences, the id of the earliest chunk that they can have been sent to. */
  private final NavigableMap<Long, Long> firstChunks = new TreeMap<>();

  private volatile long lastRecorded;
  private volatile @Nullable Failure closed;

  /** No two records are under way, as far as their numbers tell. */
  private volatile boolean alone = true;

  private @Nullable Timer timer;
  private long timerNanos = Long.MAX_VALUE;
  private boolean stepping;

  /** Nobody else can append until the primary has heard of it. */
  private CompletableFuture<Void> turnReturned = CompletableFuture.completedFuture(null);

  private boolean stepAgain;

  private AppendSession(
      ClientContext context,
      FileTail tails,
      WriterId writer,
      WriterSession<AppendTicket> session,
      List<RecordedResult> recorded) {
    this.context = context;
    this.tails = tails;
    this.writer = writer;
    this.session = session;
    this.search = new RecordSearch(context, tails.file(), writer, session::epoch);
    TruncationCheck truncations =
        new TruncationCheck(context, tails.file(), writer, session::epoch);
    this.repeats =
        new DuplicateResolver(
            context,
            search,
            truncations,
            new SuccessorCheck(context, tails, writer),
            writer,
            session::lastRecorded,
            recorded);
    this.resolving =
        new SequenceResolver(context, tails, search, truncations, session, writer, this::step);
    this.flushes = new FlushTracker(context.loop());
    this.asked = new AppendQueue(this::wake);
    this.lastRecorded = session.lastRecorded();
  }

  /** A writer that begins with its first append. */
  public static AppendSession random(
      ClientContext context, FileTail tails, Id128 id, WriterSettings terms) {
    WriterId writer = WriterId.random(id);
    WriterSession<AppendTicket> session =
        new WriterSession<>(writer, new WriterEpoch(0), 0, terms, context.seed());
    return new AppendSession(context, tails, writer, session, List.of());
  }

  /** A writer that was taken over. */
  public static AppendSession named(
      ClientContext context, FileTail tails, WriterRow row, WriterSettings terms) {
    WriterSession<AppendTicket> session =
        new WriterSession<>(row.writer(), row.epoch(), row.lastSequence(), terms, context.seed());
    return new AppendSession(context, tails, row.writer(), session, row.results());
  }

  /**
   * A writer of a finished file. It answers duplicates, and fails every new append with {@code
   * finished}.
   */
  public static AppendSession finished(
      ClientContext context,
      FileTail tails,
      WriterRow row,
      WriterSettings terms,
      Failure finished) {
    AppendSession opened = named(context, tails, row, terms);
    opened.session.abandon(finished);
    return opened;
  }

  public WriterId writer() {
    return writer;
  }

  /** The highest seq known to be on record: at the opening, or acknowledged since. */
  public long lastSequence() {
    return lastRecorded;
  }

  /** Appends under the next seq. */
  public CompletableFuture<Appended> append(Slice bytes) {
    return append(AppendTicket.NEXT, bytes, AppendRecord.ANY_LENGTH);
  }

  /**
   * Appends.
   *
   * @param sequence at least 1; 0 for the next one. One at or below the last is a repetition and
   *     gets the original's outcome
   * @param bytes not changed any more by the caller
   * @param ifLength only if the file is exactly so long; {@link AppendRecord#ANY_LENGTH} for any
   */
  public CompletableFuture<Appended> append(long sequence, Slice bytes, long ifLength) {
    Failure refused = closed;
    if (refused != null) {
      return OperationFailed.future(refused);
    }
    CompletableFuture<Appended> outcome = new CompletableFuture<>();
    asked.add(new AppendTicket(sequence, bytes, bytes.crc32c(), ifLength, context.now(), outcome));
    if (closed != null) {
      // Closed meanwhile. Only the loop fails what is in its queue, so that a flush there misses
      // none; but it may have ended, too.
      context.work().add(outcome);
    }
    return outcome;
  }

  /** Done when every append asked for so far has its outcome, good or bad. */
  public CompletableFuture<Void> flush() {
    return context.onLoop(
        () -> {
          takeAsked();
          return flushes.flush();
        });
  }

  /**
   * Finds out about a seq for good: raises the writer's epoch first, so that no earlier attempt can
   * come in any more. A random-id writer has no epochs: for it an absent seq is {@code
   * OUTCOME_UNKNOWN}.
   *
   * @return where it is, or empty: never, under any epoch so far
   */
  public CompletableFuture<Optional<Appended>> resolve(long sequence) {
    return context.onLoop(
        () -> {
          // What was asked for and waits for others would go out later, under the new epoch.
          takeAsked();
          return resolving.resolve(sequence);
        });
  }

  /** Nothing that is asked for from now on is sent; from any thread. */
  public void refuseMore(Failure failure) {
    closed = failure;
  }

  /**
   * Ends the session, on the loop: what has no outcome yet fails. A random-id writer says goodbye,
   * if it can.
   *
   * @return done when the primary has heard that nothing more comes, or that was given up
   */
  public CompletableFuture<Void> end(Failure failure) {
    refuseMore(failure);
    step();
    Tail tail = session.tail();
    boolean clean = session.isIdle() && session.stopped() == null;
    session.abandon(failure);
    step();
    flushes.end(each -> leftOpen(each, failure));
    if (clean && tail != null && !writer.isNamed() && session.lastRecorded() > 0) {
      return WriterClose.say(context, tail, writer, session.epoch());
    }
    return turnReturned;
  }

  /** For a repetition that is still looked for, and for all if the client broke. */
  private Failure leftOpen(long asked, Failure failure) {
    long sequence = asked == AppendTicket.NEXT ? session.lastRecorded() + 1 : asked;
    return Failures.outcomeUnknown(writer, sequence, failure.message());
  }

  private void failAsked(Failure failure) {
    for (AppendTicket each = asked.poll(); each != null; each = asked.poll()) {
      context.fail(each.outcome(), failure);
    }
  }

  /**
   * The answer to one append alone waits for no other thread. Many at once come in larger batches
   * when they do: what is asked for meanwhile goes along. A thread of an application is never lent
   * the loop: it may stop anywhere, for any time.
   */
  private void hear(Runnable task) {
    if (alone) {
      context.loop().hereOrThere(task);
    } else {
      context.loop().execute(task);
    }
  }

  /** Likewise one append alone is made up by the thread that sends it. */
  private void wake() {
    if (!alone || !context.chunkCalls().runOnSender(() -> hear(this::takeAsked))) {
      context.loop().execute(this::takeAsked);
    }
  }

  private void takeAsked() {
    asked.attended();
    step();
  }

  private void takeAll() {
    for (AppendTicket each = asked.poll(); each != null; each = asked.poll()) {
      flushes.add(each);
      take(each);
    }
  }

  private void take(AppendTicket ticket) {
    long last = session.lastOffered();
    long sequence = ticket.sequence() == AppendTicket.NEXT ? last + 1 : ticket.sequence();
    if (sequence > last) {
      context.appendSize().add(ticket.bytes().length());
      session.offer(
          ticket,
          sequence,
          ticket.bytes(),
          ticket.crc32c(),
          ticket.ifLength(),
          ticket.askedNanos());
    } else {
      repeats.take(ticket, sequence, session.unresolved(sequence), ifAbsent(sequence));
    }
  }

  /** Once this session has stopped, what it sent may still arrive, unless it was fenced. */
  private Failure ifAbsent(long sequence) {
    Failure stopped = session.stopped();
    if (stopped != null && stopped.kind() == Failure.Kind.WRITER_FENCED) {
      return stopped;
    }
    if (stopped != null
        && stopped.kind() == Failure.Kind.FINISHED
        && sequence > session.lastRecorded()) {
      return stopped;
    }
    return stopped == null || stopped.kind() == Failure.Kind.FINISHED
        ? Failures.outOfSequence(session.lastRecorded())
        : Failures.outcomeUnknown(
            writer, sequence, "the record was not found, but may still arrive");
  }

  private void noteTail() {
    Tail tail = session.tail();
    if (tail == null) {
      return;
    }
    long chunk = tail.chunk().value();
    Long needed = firstChunks.floorKey(session.lastRecorded());
    if (needed != null) {
      firstChunks.headMap(needed).clear();
    }
    firstChunks.replaceAll((from, earlier) -> Math.min(earlier, chunk));
    firstChunks.putIfAbsent(firstChunks.isEmpty() ? 0 : session.lastOffered() + 1, chunk);
  }

  private long firstChunk(long sequence) {
    Map.Entry<Long, Long> run = firstChunks.floorEntry(sequence);
    return run == null ? 0 : run.getValue();
  }

  /** Runs effects until there are none, then waits for the next instant that matters. */
  private void step() {
    stepAgain = true;
    if (stepping) {
      return;
    }
    stepping = true;
    try {
      stepUntilDone();
    } finally {
      stepping = false;
    }
    alone = session.lastOffered() - lastRecorded <= 1;
    setTimer(session.wakeNanos());
    asked.wakeAt(session.wantedSize());
  }

  private void stepUntilDone() {
    while (stepAgain) {
      stepAgain = false;
      Failure ended = closed;
      if (ended == null) {
        takeAll();
      } else {
        failAsked(ended);
      }
      List<WriterEffect<AppendTicket>> effects = session.effects(context.now());
      // Before anybody hears of an outcome: who has heard of it may ask.
      lastRecorded = session.lastRecorded();
      effects.forEach(each -> each.runOn(outside));
    }
  }

  /** A timer that fires too early does no harm: it is set anew then, not at every step. */
  private void setTimer(long wakeNanos) {
    if (wakeNanos >= timerNanos) {
      return;
    }
    if (timer != null) {
      timer.cancel();
    }
    timerNanos = wakeNanos;
    timer =
        context
            .loop()
            .after(
                Math.max(0, wakeNanos - context.now()),
                () -> {
                  timerNanos = Long.MAX_VALUE;
                  timer = null;
                  step();
                });
  }

  /** Does what the session asks for. */
  private final class Outside implements WriterEffect.Outside<AppendTicket> {
    @Override
    public void send(WriterEffect.Send<AppendTicket> effect) {
      long number = effect.number();
      context.call(
          effect.to(),
          effect.append(),
          effect.timeoutNanos(),
          AppendSession.this::hear,
          reply -> {
            if (!isAllOutcomes(reply)) {
              context.events().requestRepeated();
            }
            session.onReply(number, reply, context.now());
            step();
          },
          (failure, detail) -> {
            context.events().requestRepeated();
            session.onFailure(number, failure, detail, context.now());
            step();
          });
    }

    private boolean isAllOutcomes(ChunkReply reply) {
      return reply instanceof ChunkReply.Vote
          || (reply instanceof ChunkReply.Appended appended && appended.rejection() == null);
    }

    @Override
    public void sendPrepare(WriterEffect.SendPrepare<AppendTicket> effect) {
      long number = effect.number();
      context.call(
          effect.to(),
          effect.prepare(),
          effect.timeoutNanos(),
          AppendSession.this::hear,
          reply -> {
            session.onVote(number, effect.replica(), reply, context.now());
            step();
          },
          (failure, detail) -> {
            session.onNoVote(number, failure + ": " + detail, context.now());
            step();
          });
    }

    @Override
    public void returnTurn(WriterEffect.ReturnTurn<AppendTicket> effect) {
      CompletableFuture<Void> returned = new CompletableFuture<>();
      turnReturned = returned;
      context.call(
          effect.to(),
          effect.turn(),
          WriterClose.PATIENCE_NANOS,
          reply -> returned.complete(null),
          (noAnswer, detail) -> returned.complete(null));
    }

    @Override
    public void needTail(WriterEffect.NeedTail<AppendTicket> effect) {
      context.when(
          tails.find(effect.need(), effect.deadlineNanos()),
          found -> {
            session.onTail(effect.question(), found, context.now());
            noteTail();
            step();
          },
          failure -> {
            session.onTailFailed(effect.question(), failure, context.now());
            step();
          });
    }

    @Override
    public void stalled(WriterEffect.Stalled<AppendTicket> effect) {
      context.stalls().met(effect.problem(), effect.ticket().outcome());
    }

    @Override
    public void succeed(WriterEffect.Succeed<AppendTicket> effect) {
      AppendTicket ticket = effect.ticket();
      Appended appended = effect.appended();
      context
          .events()
          .appended(context.now() - ticket.askedNanos(), appended.length(), appended.duplicate());
      ticket.outcome().complete(appended);
    }

    @Override
    public void fail(WriterEffect.Fail<AppendTicket> effect) {
      context.events().appendFailed();
      context.fail(effect.ticket().outcome(), effect.failure());
    }

    @Override
    public void endAt(WriterEffect.EndAt<AppendTicket> effect) {
      search.endAt(effect.last());
    }

    @Override
    public void search(WriterEffect.Search<AppendTicket> effect) {
      context.when(
          effect.ticket().outcome(),
          found -> {
            session.onSearchFound(effect.sequence());
            lastRecorded = session.lastRecorded();
          },
          session::onSearchFailed);
      repeats.searchSent(
          effect.ticket(), effect.sequence(), firstChunk(effect.sequence()), effect.ifAbsent());
    }
  }
}
