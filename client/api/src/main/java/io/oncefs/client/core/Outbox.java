package io.oncefs.client.core;

import io.oncefs.client.core.WriterEffect.Send;
import io.oncefs.common.AttemptTimeout;
import io.oncefs.common.WriterEpoch;
import io.oncefs.common.WriterId;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.AppendRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns the window's requests into send effects, and detects a primary that has been silent for too
 * long.
 */
final class Outbox<T> {
  /** Extends the silence timeout for each byte in flight, to allow for a slow network. */
  private static final long NANOS_PER_BYTE_IN_FLIGHT = 250;

  private final WriterId writer;
  private final WriterSettings settings;
  private final SendWindow<T> window;
  private final TailCapacity tailCapacity;
  private final DirectWrite<T> directWrite;
  private final List<WriterEffect<T>> effects;
  private long lastReplyNanos;

  /** Keeps requests pending for longer after each silence, so that a late reply can arrive. */
  private final AttemptTimeout timeout = new AttemptTimeout();

  /** How long the last reply took, if it or one just before it came late; otherwise 0. */
  private long lateNanos;

  /** The newest request that has a reply. An older one says nothing about the present primary. */
  private long lastAnswered;

  Outbox(
      WriterId writer,
      WriterSettings settings,
      SendWindow<T> window,
      TailCapacity tailCapacity,
      DirectWrite<T> directWrite,
      List<WriterEffect<T>> effects) {
    this.writer = writer;
    this.settings = settings;
    this.window = window;
    this.tailCapacity = tailCapacity;
    this.directWrite = directWrite;
    this.effects = effects;
  }

  /**
   * Sends all requests that the window releases now.
   *
   * @param lastOffered the highest sequence offered so far
   */
  void send(Tail to, WriterEpoch epoch, long lastOffered, long nowNanos) {
    if (!window.hasInFlight()) {
      lastReplyNanos = nowNanos;
    }
    for (SentRequest<T> next = next(nowNanos); next != null; next = next(nowNanos)) {
      List<AppendRecord> records = new ArrayList<>(next.records().size());
      for (PendingRecord<T> each : next.records()) {
        each.markSentTo(to);
        records.add(each.record());
      }
      PendingRecord<T> first = next.first();
      long acked = window.ackedThrough(lastOffered);
      Append append =
          new Append(
              to.chunk(),
              writer,
              epoch,
              first.previous(),
              records,
              acked,
              directWrite.wantsGrant(nowNanos),
              null);
      long timeoutNanos =
          Math.min(timeout.nanos(2 * silenceTimeoutNanos()), first.deadlineNanos() - nowNanos);
      if (!directWrite.isGranted()
          || !directWrite.trySend(next, append, to.primary(), timeoutNanos)) {
        effects.add(new Send<>(next.number(), to.primary(), append, timeoutNanos));
      }
    }
  }

  private @Nullable SentRequest<T> next(long nowNanos) {
    boolean holdBack =
        directWrite.isInFlight()
            || (window.hasInFlight() && tailCapacity.isFilledBy(window.inFlightBytes()));
    return holdBack ? null : window.next(nowNanos);
  }

  /**
   * Restarts the silence timeout. A late reply shows that its primary was slow rather than dead, so
   * the next one gets twice its time. Otherwise every append would have its chunk sealed.
   */
  void onReply(SentRequest<T> request, long nowNanos) {
    lastReplyNanos = nowNanos;
    if (request.number() > lastAnswered) {
      lastAnswered = request.number();
      long tookNanos = nowNanos - request.sentNanos();
      boolean givenUp = !window.isCurrent(request) && tookNanos > settings.silenceNanos();
      lateNanos =
          givenUp || (lateNanos > 0 && tookNanos > settings.silenceNanos() / 2) ? tookNanos : 0;
      timeout.reset();
    }
  }

  /** Notes that the requests in flight are about to be given up. */
  void onSilence() {
    timeout.onTimeout();
  }

  /**
   * Returns when the primary counts as silent, or {@link Long#MAX_VALUE} if nothing is in flight.
   */
  long silenceDeadlineNanos() {
    return window.hasInFlight() ? lastReplyNanos + silenceTimeoutNanos() : Long.MAX_VALUE;
  }

  private long silenceTimeoutNanos() {
    return Math.max(settings.silenceNanos(), 2 * lateNanos)
        + window.inFlightBytes() * NANOS_PER_BYTE_IN_FLIGHT;
  }
}
