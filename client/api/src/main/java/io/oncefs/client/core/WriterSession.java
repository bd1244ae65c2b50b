package io.oncefs.client.core;

import io.oncefs.client.core.Failure.Kind;
import io.oncefs.client.core.WriterEffect.NeedTail;
import io.oncefs.client.core.WriterEffect.Send;
import io.oncefs.client.core.WriterEffect.Stalled;
import io.oncefs.common.Checks;
import io.oncefs.common.ChunkId;
import io.oncefs.common.InvariantBroken;
import io.oncefs.common.Position;
import io.oncefs.common.Slice;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkReply;
import io.oncefs.protocol.ChunkReply.Appended;
import io.oncefs.protocol.ChunkReply.Refused;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import io.oncefs.protocol.rpc.CallFailure;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One writer of one file: turns a sequence of appends into requests until each has its outcome (see
 * ops/docs/protocol.md). Events in, then {@link #effects}; time is an argument.
 *
 * <p>What it keeps to, whatever happens:
 *
 * <ul>
 *   <li>A seq stands for the same bytes and follows the same seq in every copy ever sent.
 *   <li>Records get their outcomes in order: what succeeded is a prefix of what was offered, but
 *       for records whose precondition was refused. After any other failure nothing more is sent.
 *   <li>Only an outcome is an outcome. Every other answer means unknown, and the record is sent
 *       again, until its deadline. One that was sent and then runs out of time is {@link
 *       Kind#OUTCOME_UNKNOWN}.
 *   <li>A negative answer is believed only of a tail that the master named after the append was
 *       offered, and only about the oldest record without an outcome.
 * </ul>
 *
 * @param <T> what the owner recognizes an append by
 */
public final class WriterSession<T> {
  private static final long TAIL_WAIT_NANOS = 10_000_000_000L;

  /** Whoever looks for a tail says why there is none this much before a record's deadline. */
  private static final long CAUSE_MARGIN_NANOS = 250_000_000L;

  private final WriterSettings terms;
  private final SendWindow<T> window;
  private final RetryPolicy retries;
  private final TailCapacity room = new TailCapacity();
  private final TailLookup wish = new TailLookup();
  private final List<WriterEffect<T>> effects = new ArrayList<>();
  private final SessionTerminator<T> endings;
  private final OutcomeNotifier<T> settlement;
  private final DirectWrite<T> directWrite;
  private final Outbox<T> outbox;
  private WriterEpoch epoch;
  private long lastOffered;
  private @Nullable Tail tail;
  private long questions;

  /** The last one that was asked for a tail; 0 if its answer, or a tail without it, has come. */
  private long openQuestion;

  private boolean suspended;
  private @Nullable Failure stopped;
  private String lastProblem = "the file's last chunk has not been located";

  /**
   * @param epoch 0 for a random-id writer
   * @param lastSequence the highest seq on record for this writer
   * @param seed of the jitter of pauses
   */
  public WriterSession(
      WriterId writer, WriterEpoch epoch, long lastSequence, WriterSettings terms, long seed) {
    this.epoch = epoch;
    this.lastOffered = lastSequence;
    this.terms = terms;
    this.window = new SendWindow<>(terms.requestsInFlight());
    this.retries = new RetryPolicy(seed);
    this.endings = new SessionTerminator<>(writer, window, effects);
    this.settlement = new OutcomeNotifier<>(effects, lastSequence);
    this.directWrite = new DirectWrite<>(window, effects, new DirectWriteSession());
    this.outbox = new Outbox<>(writer, terms, window, room, directWrite, effects);
  }

  /** The highest seq ever offered here, or on record when this session began. */
  public long lastOffered() {
    return lastOffered;
  }

  /** The highest seq known to be on record. */
  public long lastRecorded() {
    return settlement.lastRecorded();
  }

  public WriterEpoch epoch() {
    return epoch;
  }

  public @Nullable Tail tail() {
    return tail;
  }

  /** Whether every record has its outcome. */
  public boolean isIdle() {
    return window.isEmpty();
  }

  /** Why nothing more is sent; null while the session lives. */
  public @Nullable Failure stopped() {
    return stopped;
  }

  /** The ticket of an append that has no outcome yet. */
  public @Nullable T unresolved(long sequence) {
    PendingRecord<T> found = window.find(sequence);
    return found == null ? null : found.ticket();
  }

  /**
   * One more append, after all before.
   *
   * @param sequence above {@link #lastOffered}
   * @param offeredNanos when the caller asked for it: its deadline counts from here
   */
  public void offer(
      T ticket, long sequence, Slice bytes, int crc32c, long ifLength, long offeredNanos) {
    Checks.argument(sequence > lastOffered, "%s does not follow %s", sequence, lastOffered);
    if (stopped != null) {
      endings.offeredAfter(ticket, stopped);
      return;
    }
    AppendRecord record = new AppendRecord(sequence, bytes, crc32c, ifLength);
    long deadlineNanos = offeredNanos + terms.deliveryNanos();
    window.add(new PendingRecord<>(ticket, record, lastOffered, offeredNanos, deadlineNanos));
    lastOffered = sequence;
  }

  /**
   * The tail asked for by {@link NeedTail}. Only an answer to the last question counts: one that
   * comes late could lead back to a primary that was replaced since, and does not know it.
   */
  public void onTail(long question, Tail found, long nowNanos) {
    if (question == openQuestion) {
      enter(found, nowNanos);
    }
  }

  private void enter(Tail found, long nowNanos) {
    boolean same = tail != null && tail.chunk().equals(found.chunk());
    if (!same) {
      window.restart();
      room.enter(found.info().description());
      directWrite.enter(found.info().description());
    }
    tail = found;
    wish.fulfilled();
    openQuestion = 0;
    retries.onTail(same, nowNanos);
  }

  /** There is no tail to be had. */
  public void onTailFailed(long question, Failure failure, long nowNanos) {
    if (question != openQuestion) {
      return;
    }
    lastProblem = failure.message();
    switch (failure.kind()) {
      case UNAVAILABLE, STALE, DEADLINE_EXCEEDED ->
          wish.failed(nowNanos + retries.tailPauseNanos());
      default -> stopped = endings.noTail(failure, tail);
    }
  }

  /** An answer to {@link Send}. */
  public void onReply(long number, ChunkReply reply, long nowNanos) {
    if (directWrite.isInFlight(number)) {
      directWrite.onPrimaryReply(number, reply, nowNanos);
    } else {
      onOutcomes(number, reply, nowNanos);
    }
  }

  /**
   * What another replica than the primary says to {@link WriterEffect.SendPrepare}.
   *
   * @param replica its place in the chunk's description
   */
  public void onVote(long number, int replica, ChunkReply reply, long nowNanos) {
    directWrite.onVote(number, replica, reply, nowNanos);
  }

  /** A replica does not vote: that the append is everywhere will never be known. */
  public void onNoVote(long number, String detail, long nowNanos) {
    directWrite.onNoVote(number, detail, nowNanos);
  }

  private void onOutcomes(long number, ChunkReply reply, long nowNanos) {
    SentRequest<T> request = window.answered(number, nowNanos);
    if (request == null || stopped != null) {
      return;
    }
    outbox.heard(nowNanos);
    if (reply instanceof Appended appended) {
      onAppended(request, appended, nowNanos);
    } else if (reply instanceof Refused refused) {
      onRefused(request, request.first(), refused, nowNanos);
    } else {
      onTrouble(request, RetryCause.BUSY, "unexpected response type", nowNanos);
    }
  }

  /** No answer to {@link Send}. */
  public void onFailure(long number, CallFailure failure, String detail, long nowNanos) {
    SentRequest<T> request = window.answered(number, nowNanos);
    if (request != null && stopped == null) {
      onTrouble(request, RetryCause.of(failure), failure + ": " + detail, nowNanos);
    }
  }

  /** The append of a {@link WriterEffect.Search} was found in the file. */
  public void onSearchFound(long sequence) {
    settlement.found(sequence);
  }

  /** The append of a {@link WriterEffect.Search} has failed. */
  public void onSearchFailed(Failure failure) {
    endings.onSearchFailed(failure);
  }

  /** Sends nothing until {@link #resume}: the writer's epoch is about to change. */
  public void suspend() {
    suspended = true;
    directWrite.returnGrant();
    window.restart();
  }

  /** Goes on under this epoch. */
  public void resume(WriterEpoch raised) {
    suspended = false;
    epoch = raised;
  }

  /** Fails everything that has no outcome; nothing more is sent. */
  public void abandon(Failure failure) {
    if (stopped == null) {
      stopped = endings.abandoned(failure);
    }
  }

  /** What is to be done now, in this order. Call it after events, and at {@link #wakeNanos}. */
  public List<WriterEffect<T>> effects(long nowNanos) {
    window.regroupUntil(nowNanos);
    if (directWrite.isGranted()) {
      directWrite.checkGrant(stopped != null, nowNanos);
    }
    PendingRecord<T> first = window.first();
    if (first != null && stopped == null) {
      if (first.deadlineNanos() <= nowNanos) {
        stopped = endings.outOfTime(first, terms.deliveryNanos(), lastProblem);
      } else if (!suspended) {
        advance(first, nowNanos);
      }
    }
    List<WriterEffect<T>> ready = List.copyOf(effects);
    effects.clear();
    return ready;
  }

  /** When {@link #effects} must be called although nothing has happened. */
  public long wakeNanos() {
    PendingRecord<T> first = window.first();
    if (stopped != null) {
      return Long.MAX_VALUE;
    }
    if (first == null) {
      return window.regroupedNanos(directWrite.wakeNanos());
    }
    long wake = Math.min(first.deadlineNanos(), directWrite.wakeNanos());
    if (suspended) {
      return wake;
    }
    wake = Math.min(wake, outbox.silentNanos());
    if (wish.wakeNanos() < lastTailNanos(first)) {
      wake = Math.min(wake, wish.wakeNanos());
    }
    if (tail != null && !window.hasInFlight() && window.hasWaiting()) {
      wake = Math.min(wake, window.regroupedNanos(retries.retryNanos()));
    }
    return wake;
  }

  /**
   * How much, in {@link #sizeOf sizes}, may be asked for before it has to be offered: until then it
   * would only wait, and {@link #wakeNanos} or an answer comes first.
   */
  public long wantedSize() {
    return stopped == null && !suspended && tail != null ? window.wantedSize() : 1;
  }

  /** What a record counts when it is about who should travel together: one for each KiB begun. */
  public static int sizeOf(Slice bytes) {
    return Math.max(1, (bytes.length() + 1023) / 1024);
  }

  private void advance(PendingRecord<T> first, long nowNanos) {
    if (outbox.silentNanos() <= nowNanos) {
      breakOff(RetryCause.SILENT, "the primary did not respond in time", nowNanos);
    }
    if (tail == null && wish.isNone()) {
      wish.want(TailRequest.any(), nowNanos);
    }
    long lastTailNanos = lastTailNanos(first);
    TailRequest due = wish.takeDue(nowNanos, lastTailNanos);
    if (due != null) {
      openQuestion = ++questions;
      long deadlineNanos = Math.min(lastTailNanos, nowNanos + TAIL_WAIT_NANOS);
      effects.add(new NeedTail<>(openQuestion, due, deadlineNanos));
    }
    if (tail != null && retries.retryNanos() <= nowNanos) {
      outbox.send(tail, epoch, lastOffered, nowNanos);
    }
  }

  /** When no tail is looked for any more: what kept it away must be heard before the deadline. */
  private long lastTailNanos(PendingRecord<T> first) {
    return first.deadlineNanos() - Math.min(CAUSE_MARGIN_NANOS, terms.deliveryNanos() / 4);
  }

  private void onAppended(SentRequest<T> request, Appended answer, long nowNanos) {
    List<PendingRecord<T>> records = request.records();
    int told = Math.min(answer.outcomes().size(), records.size());
    for (int i = 0; i < told; i++) {
      if (answer.outcomes().get(i).sequence() != records.get(i).sequence()) {
        onTrouble(request, RetryCause.BUSY, "the response is for different records", nowNanos);
        return;
      }
      settlement.settle(records.get(i), answer.outcomes().get(i));
      room.learn(answer.outcomes().get(i));
    }
    if (told > 0) {
      retries.onProgress();
    }
    Position grant = answer.turn();
    if (grant != null) {
      directWrite.onGrant(request.number(), grant, nowNanos);
    }
    if (told < records.size()) {
      Refused rejection = answer.rejection();
      if (rejection != null) {
        onRefused(request, records.get(told), rejection, nowNanos);
      } else {
        onTrouble(request, RetryCause.BUSY, "the response omits some records", nowNanos);
      }
    }
  }

  private void onRefused(
      SentRequest<T> request, PendingRecord<T> record, Refused refused, long nowNanos) {
    RetryCause trouble = RetryCause.of(refused.code());
    String problem = refused.code() + ": " + refused.message();
    if (!window.isCurrent(request)) {
      return;
    }
    if (trouble != RetryCause.NEGATIVE && trouble != RetryCause.FINAL) {
      onTrouble(request, trouble, problem, nowNanos);
    } else if (record != window.first()) {
      // It may only echo an earlier request that was not taken; ask again in order.
      onTrouble(request, RetryCause.BUSY, problem, nowNanos);
    } else if (trouble == RetryCause.NEGATIVE
        && (tail == null || tail.readNanos() <= record.offeredNanos())) {
      onTrouble(request, RetryCause.NEGATIVE, problem, nowNanos);
    } else {
      stopped = endings.refused(record, refused);
    }
  }

  private void onTrouble(
      SentRequest<T> request, RetryCause trouble, String problem, long nowNanos) {
    if (window.isCurrent(request)) {
      breakOff(trouble, problem, nowNanos);
    }
  }

  /**
   * Whatever travels is unknown from here on: all of it is sent again, in order, when it is time.
   */
  private void breakOff(RetryCause trouble, String problem, long nowNanos) {
    if (tail == null) {
      throw new InvariantBroken("a request was sent without a tail");
    }
    lastProblem = problem;
    directWrite.returnGrant();
    window.restart();
    PendingRecord<T> first = window.first();
    if (first != null) {
      effects.add(new Stalled<>(first.ticket(), problem));
    }
    ChunkId chunk = tail.chunk();
    TailRequest wanted = retries.onTrouble(trouble, chunk, nowNanos);
    if (wanted != null) {
      wish.want(wanted, nowNanos);
    }
  }

  private final class DirectWriteSession implements DirectWrite.Session {
    @Override
    public void onOutcomes(long number, ChunkReply reply, long nowNanos) {
      WriterSession.this.onOutcomes(number, reply, nowNanos);
    }

    @Override
    public void retry(String problem, long nowNanos) {
      breakOff(RetryCause.BUSY, problem, nowNanos);
    }
  }
}
