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
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Drives the {@link WriterSession} of one writer of one file on the client's event loop. Any thread
 * may call the public methods, and appends keep the order of the calls. Futures complete on the
 * loop, and fail with {@link io.oncefs.client.session.common.OperationFailed}.
 */
public final class AppendSession {
  private final ClientContext context;
  private final FileTail tails;
  private final WriterId writer;
  private final WriterSession<AppendTicket> session;
  private final RecordSearch search;
  private final DuplicateResolver duplicates;
  private final SequenceResolver resolver;
  private final AppendQueue queue;
  private final EffectSink effectSink = new EffectSink();
  private final FlushTracker flushes;

  /** For each run of sequences, the id of the earliest chunk that they can have been sent to. */
  private final NavigableMap<Long, Long> firstChunks = new TreeMap<>();

  private volatile long lastRecorded;
  private volatile @Nullable Failure closed;

  /** Whether at most one record is in flight, judging by the sequences. */
  private volatile boolean singleInFlight = true;

  private @Nullable Timer timer;
  private long timerNanos = Long.MAX_VALUE;
  private boolean stepping;

  /** Completes when the primary has the last grant back. No other writer can append until then. */
  private CompletableFuture<Void> grantReturned = CompletableFuture.completedFuture(null);

  private boolean stepAgain;

  /** Null unless the writer outlives this session. */
  private ReusedIdentity.@Nullable Claim claim;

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
    this.duplicates =
        new DuplicateResolver(
            context,
            search,
            truncations,
            new SuccessorCheck(context, tails, writer),
            writer,
            session::lastRecorded,
            recorded);
    this.resolver =
        new SequenceResolver(context, tails, search, truncations, session, writer, this::step);
    this.flushes = new FlushTracker(context.loop());
    this.queue = new AppendQueue(this::wake);
    this.lastRecorded = session.lastRecorded();
  }

  /** Creates an anonymous writer, which the file learns of with its first append. */
  public static AppendSession random(
      ClientContext context, FileTail tails, Id128 id, WriterSettings settings) {
    WriterId writer = WriterId.random(id);
    WriterSession<AppendTicket> session =
        new WriterSession<>(writer, new WriterEpoch(0), 0, settings, context.seed());
    return new AppendSession(context, tails, writer, session, List.of());
  }

  /**
   * Continues an anonymous writer after its last record in the file. If the file has closed that
   * writer, this creates a new anonymous one instead.
   *
   * @param ownId turns random bits into an id that belongs to the client's user
   */
  public static CompletableFuture<AppendSession> reused(
      ClientContext context,
      FileTail tails,
      ReusedIdentity identity,
      UnaryOperator<Id128> ownId,
      WriterSettings settings) {
    Supplier<Id128> entropy = context.host().entropy()::nextId;
    // The claim comes first, so that no other session can advance the row after it was read.
    ReusedIdentity.Claim claim = identity.claim(tails.file(), entropy);
    WriterId writer = WriterId.random(ownId.apply(claim.random()));
    CompletableFuture<Optional<WriterRow>> found =
        new WriterAdmin(context, tails)
            .findRecent(writer, context.now() + settings.deliveryNanos());
    // A client that closes meanwhile must not keep the claim.
    context.pending().add(found);
    return found
        .exceptionallyCompose(thrown -> {
          claim.release(0);
          return OperationFailed.future(notWritten(OperationFailed.failureOf(thrown)));
        })
        .thenApply(row -> {
          if (row.isPresent() && row.get().life() != WriterRow.Life.ACTIVE) {
            claim.release(0);
            return random(context, tails, ownId.apply(entropy.get()), settings);
          }
          long last = row.map(WriterRow::lastSequence).orElse(0L);
          WriterSession<AppendTicket> session =
              new WriterSession<>(writer, new WriterEpoch(0), last, settings, context.seed());
          AppendSession opened = new AppendSession(context, tails, writer, session, List.of());
          opened.claim = claim;
          return opened;
        });
  }

  /** An append by path may open an appender first. Its caller must learn that a repeat is safe. */
  private static Failure notWritten(Failure failure) {
    return failure.isTransient()
        ? Failure.of(Failure.Kind.UNAVAILABLE, "not written: " + failure.message())
            .because(failure.reason())
        : failure;
  }

  /** Creates a named writer from the row that opening it returned. */
  public static AppendSession named(
      ClientContext context, FileTail tails, WriterRow row, WriterSettings settings) {
    WriterSession<AppendTicket> session =
        new WriterSession<>(
            row.writer(), row.epoch(), row.lastSequence(), settings, context.seed());
    return new AppendSession(context, tails, row.writer(), session, row.results());
  }

  /**
   * Creates a writer of a finished file. It answers duplicates, and fails every new append with
   * {@code finished}.
   */
  public static AppendSession finished(
      ClientContext context,
      FileTail tails,
      WriterRow row,
      WriterSettings settings,
      Failure finished) {
    AppendSession opened = named(context, tails, row, settings);
    opened.session.abandon(finished);
    return opened;
  }

  public WriterId writer() {
    return writer;
  }

  /** Returns the highest sequence known to be recorded, at the opening or since. */
  public long lastSequence() {
    return lastRecorded;
  }

  /** Appends a record under the next sequence. */
  public CompletableFuture<Appended> append(Slice bytes) {
    return append(AppendTicket.NEXT, bytes, AppendRecord.ANY_LENGTH);
  }

  /**
   * Appends a record.
   *
   * @param sequence at least 1, or 0 for the next one. One at or below the last is a repeat, and
   *     gets the original outcome.
   * @param bytes must not be changed afterwards
   * @param ifLength the length that the file must have, or {@link AppendRecord#ANY_LENGTH}
   */
  public CompletableFuture<Appended> append(long sequence, Slice bytes, long ifLength) {
    Failure refused = closed;
    if (refused != null) {
      return OperationFailed.future(refused);
    }
    CompletableFuture<Appended> outcome = new CompletableFuture<>();
    queue.add(new AppendTicket(sequence, bytes, bytes.crc32c(), ifLength, context.now(), outcome));
    if (closed != null) {
      // The session was closed meanwhile. Only the loop fails queued appends, so that a flush
      // misses none. The loop may have ended too, so the client must also track this one.
      context.pending().add(outcome);
    }
    return outcome;
  }

  /** Returns a future that completes when all appends so far have succeeded or failed. */
  public CompletableFuture<Void> flush() {
    return context.onLoop(() -> {
      processQueue();
      return flushes.flush();
    });
  }

  /**
   * Determines the final outcome of a sequence. It raises the writer's epoch first, so that no
   * earlier attempt can still be written. An anonymous writer has no epochs, so an absent sequence
   * fails with {@code OUTCOME_UNKNOWN}.
   *
   * @return the record's location, or empty if no attempt so far will ever be written
   */
  public CompletableFuture<Optional<Appended>> resolve(long sequence) {
    return context.onLoop(() -> {
      // A queued append would otherwise be sent later, under the new epoch.
      processQueue();
      return resolver.resolve(sequence);
    });
  }

  /** Fails all further appends. Thread-safe. */
  public void refuseMore(Failure failure) {
    closed = failure;
  }

  /**
   * Ends the session and fails its pending records. An anonymous writer also tells the primary that
   * it has closed, if it can and is not reused. Called on the event loop.
   *
   * @return a future that completes when the primary has confirmed the end, or the attempt was
   *     given up
   */
  public CompletableFuture<Void> end(Failure failure) {
    refuseMore(failure);
    step();
    Tail tail = session.tail();
    boolean clean = session.isIdle() && session.stopped() == null;
    session.abandon(failure);
    step();
    flushes.end(each -> unknownAtClose(each, failure));
    if (claim != null) {
      claim.release(session.lastOffered());
    } else if (clean && tail != null && !writer.isNamed() && session.lastRecorded() > 0) {
      return WriterClose.send(context, tail, writer, session.epoch());
    }
    return grantReturned;
  }

  /**
   * Returns the failure for a repeat that is still being searched for, or for any append after a
   * fault.
   */
  private Failure unknownAtClose(long requested, Failure failure) {
    long sequence = requested == AppendTicket.NEXT ? next(session.lastRecorded()) : requested;
    return Failures.outcomeUnknown(writer, sequence, failure.message());
  }

  private void failQueued(Failure failure) {
    for (AppendTicket each = queue.poll(); each != null; each = queue.poll()) {
      context.fail(each.outcome(), failure);
    }
  }

  /**
   * Runs a task for the event loop. With a single append in flight, it runs on this network thread
   * if possible, which saves a thread switch. With more, the switch lets new appends join the next
   * request. An application thread must never run it, because that thread may pause at any time.
   */
  private void dispatch(Runnable task) {
    if (singleInFlight) {
      context.loop().runHereOrExecute(task);
    } else {
      context.loop().execute(task);
    }
  }

  /**
   * Has the queue processed. A single append is processed by the network thread that will send it.
   */
  private void wake() {
    if (!singleInFlight || !context.chunkCalls().runOnSender(() -> dispatch(this::processQueue))) {
      context.loop().execute(this::processQueue);
    }
  }

  private void processQueue() {
    queue.onWake();
    step();
  }

  private void submitAll() {
    for (AppendTicket each = queue.poll(); each != null; each = queue.poll()) {
      flushes.add(each);
      submit(each);
    }
  }

  private void submit(AppendTicket ticket) {
    long last = session.lastOffered();
    long sequence = ticket.sequence() == AppendTicket.NEXT ? next(last) : ticket.sequence();
    if (sequence > last) {
      context.appendSize().add(ticket.bytes().length());
      session.offer(
          ticket,
          sequence,
          ticket.bytes(),
          ticket.crc32c(),
          ticket.ifLength(),
          ticket.startNanos());
    } else {
      duplicates.resolve(ticket, sequence, session.unresolved(sequence), ifAbsent(sequence));
    }
  }

  private long next(long last) {
    return 1 + (claim == null ? last : Math.max(last, claim.floor()));
  }

  /**
   * Returns the failure for a repeat that is not found. A record that a stopped session sent may
   * still arrive, unless the session was fenced or a later sequence is recorded.
   */
  private Failure ifAbsent(long sequence) {
    Failure stopped = session.stopped();
    if (stopped != null && stopped.kind() == Failure.Kind.WRITER_FENCED) {
      return stopped;
    }
    if (stopped == null || sequence <= session.lastRecorded()) {
      return Failures.outOfSequence(session.lastRecorded());
    }
    return stopped.kind() == Failure.Kind.FINISHED
        ? stopped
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

  /** Runs effects until there are none, and then sets the timer. */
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
    singleInFlight = session.lastOffered() - lastRecorded <= 1;
    setTimer(session.wakeNanos());
    queue.wakeAt(session.wantedSize());
  }

  private void stepUntilDone() {
    while (stepAgain) {
      stepAgain = false;
      Failure ended = closed;
      if (ended == null) {
        submitAll();
      } else {
        failQueued(ended);
      }
      List<WriterEffect<AppendTicket>> effects = session.effects(context.now());
      // Updated before any outcome is reported, because its receiver may read the last sequence.
      lastRecorded = session.lastRecorded();
      effects.forEach(each -> each.runOn(effectSink));
    }
  }

  /**
   * Resets the timer only to an earlier time. If it fires early, it is set again, which is cheaper
   * than resetting it at every step.
   */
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

  /** Performs the session's effects. */
  private final class EffectSink implements WriterEffect.Sink<AppendTicket> {
    @Override
    public void send(WriterEffect.Send<AppendTicket> effect) {
      long number = effect.number();
      context.call(
          effect.to(),
          effect.append(),
          effect.timeoutNanos(),
          AppendSession.this::dispatch,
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
          AppendSession.this::dispatch,
          reply -> {
            session.onVote(number, effect.replica(), reply, context.now());
            step();
          },
          (failure, detail) -> {
            session.onNoVote(number, failure.describe(detail), context.now());
            step();
          });
    }

    @Override
    public void returnTurn(WriterEffect.ReturnTurn<AppendTicket> effect) {
      CompletableFuture<Void> returned = new CompletableFuture<>();
      grantReturned = returned;
      context.call(
          effect.to(),
          effect.turn(),
          WriterClose.TIMEOUT_NANOS,
          reply -> returned.complete(null),
          (noAnswer, detail) -> returned.complete(null));
    }

    @Override
    public void needTail(WriterEffect.NeedTail<AppendTicket> effect) {
      context.when(
          tails.find(effect.request(), effect.deadlineNanos()),
          found -> {
            session.onTail(effect.lookupId(), found, context.now());
            noteTail();
            step();
          },
          failure -> {
            session.onTailFailed(effect.lookupId(), failure, context.now());
            step();
          });
    }

    @Override
    public void stalled(WriterEffect.Stalled<AppendTicket> effect) {
      context.stalls().onRetry(effect.problem(), effect.ticket().outcome());
    }

    @Override
    public void succeed(WriterEffect.Succeed<AppendTicket> effect) {
      AppendTicket ticket = effect.ticket();
      Appended appended = effect.appended();
      context
          .events()
          .appended(context.now() - ticket.startNanos(), appended.length(), appended.duplicate());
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
      duplicates.searchSent(
          effect.ticket(), effect.sequence(), firstChunk(effect.sequence()), effect.ifAbsent());
    }
  }
}
