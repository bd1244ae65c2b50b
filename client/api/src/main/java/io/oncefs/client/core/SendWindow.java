package io.oncefs.client.core;

import io.oncefs.common.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds a writer's unsettled records in order, and decides what to send next. After a broken
 * connection, all of them wait to be sent again.
 *
 * <p>A request costs far more than a record, so records are batched. A lone record is sent at once.
 * While requests are in flight, another is sent only if it is at least as large as they are, or
 * large by itself. After a reply for several records, the window waits a moment for as many to
 * arrive. A closed loop of appends therefore shares one request, and a single append never waits.
 */
final class SendWindow<T> {
  /** The payload limit of a request, unless a single record is larger. */
  static final int REQUEST_BYTES_MAX = 1 << 20;

  static final int REQUEST_RECORDS_MAX = 1_024;

  /** Waiting records of this size are always enough for a request, if few others are in flight. */
  private static final int SUFFICIENT_SIZE = 64;

  /** Waiting records of this many bytes are sent however many requests are in flight. */
  private static final int LARGE_REQUEST_BYTES = 256 << 10;

  /** How long the next request may be delayed after a reply for several records. */
  static final long LINGER_NANOS = 200_000;

  /** The limit for one writer. Many writers share a server's queues. */
  private static final long IN_FLIGHT_BYTES_MAX = 16L << 20;

  private final int requestsInFlightMax;
  private final Deque<PendingRecord<T>> sent = new ArrayDeque<>();
  private final Deque<PendingRecord<T>> waiting = new ArrayDeque<>();
  private final Map<Long, SentRequest<T>> unanswered = new HashMap<>();
  private long round;
  private long lastNumber;
  private int inFlight;
  private long inFlightSize;
  private long inFlightBytes;

  /**
   * The size of the last answered request. The next one waits for as much, until the linger time
   * ends.
   */
  private long lingerSize;

  private long lingerDeadlineNanos;
  private long waitingSize;
  private long waitingBytes;

  SendWindow(int requestsInFlightMax) {
    this.requestsInFlightMax = requestsInFlightMax;
  }

  void add(PendingRecord<T> record) {
    waiting.add(record);
    countWaiting(record, 1);
  }

  private void countWaiting(PendingRecord<T> record, int sign) {
    waitingSize += (long) sign * record.size();
    waitingBytes += (long) sign * record.bytes();
  }

  /** Returns the oldest record without an outcome. */
  @Nullable PendingRecord<T> first() {
    dropSettled();
    PendingRecord<T> first = sent.peek();
    return first != null ? first : waiting.peek();
  }

  boolean isEmpty() {
    return first() == null;
  }

  @Nullable PendingRecord<T> find(long sequence) {
    for (Deque<PendingRecord<T>> part : List.of(sent, waiting)) {
      for (PendingRecord<T> each : part) {
        if (each.sequence() == sequence && !each.isSettled()) {
          return each;
        }
      }
    }
    return null;
  }

  boolean hasInFlight() {
    return inFlight > 0;
  }

  long inFlightBytes() {
    return inFlightBytes;
  }

  boolean hasWaiting() {
    dropSettled();
    return !waiting.isEmpty();
  }

  /** Returns when the linger time ends, or {@code otherwise} if the window is not lingering. */
  long lingerDeadlineNanos(long otherwise) {
    return inFlight == 0 && lingerSize > 0 ? lingerDeadlineNanos : otherwise;
  }

  /** Returns the size that must be added before another request is sent. */
  long wantedSize() {
    return requiredSize() - waitingSize;
  }

  private long requiredSize() {
    return inFlight == 0 ? lingerSize : Math.min(inFlightSize, SUFFICIENT_SIZE);
  }

  /** Stops waiting for more records if the linger time is over. */
  void expireLinger(long nowNanos) {
    if (nowNanos >= lingerDeadlineNanos) {
      lingerSize = 0;
    }
  }

  /** Takes the next request to send, or returns null if none is due. */
  @Nullable SentRequest<T> next(long nowNanos) {
    dropSettled();
    if (waiting.isEmpty() || !mayOpenRequest()) {
      return null;
    }
    List<PendingRecord<T>> group = new ArrayList<>();
    long bytes = 0;
    long size = 0;
    PendingRecord<T> each = waiting.peek();
    while (each != null && sent.size() < Limits.WRITER_WINDOW_MAX && fits(group, bytes, each)) {
      waiting.poll();
      countWaiting(each, -1);
      if (!each.isSettled()) {
        bytes += each.bytes();
        size += each.size();
        group.add(each);
        sent.add(each);
        each.markSent();
      }
      each = waiting.peek();
    }
    lastNumber++;
    SentRequest<T> request =
        new SentRequest<>(lastNumber, round, List.copyOf(group), size, bytes, nowNanos);
    unanswered.put(request.number(), request);
    inFlight++;
    inFlightSize += size;
    inFlightBytes += bytes;
    lingerSize = 0;
    return request;
  }

  private boolean mayOpenRequest() {
    if (sent.size() >= Limits.WRITER_WINDOW_MAX) {
      return false;
    }
    return (inFlight < requestsInFlightMax && waitingSize >= requiredSize())
        || (waitingBytes >= LARGE_REQUEST_BYTES
            && inFlightBytes + LARGE_REQUEST_BYTES <= IN_FLIGHT_BYTES_MAX);
  }

  private static <T> boolean fits(List<PendingRecord<T>> group, long bytes, PendingRecord<T> next) {
    if (group.isEmpty()) {
      return true;
    }
    PendingRecord<T> last = group.get(group.size() - 1);
    return group.size() < REQUEST_RECORDS_MAX
        && bytes + next.bytes() <= REQUEST_BYTES_MAX
        && (next.isSettled() || next.previous() == last.sequence());
  }

  /**
   * Whether a request that was just taken holds a single record that no primary can refuse as out
   * of order or repeated. All earlier records are settled, and this one was never sent before.
   */
  boolean isNextAlone(SentRequest<T> request) {
    PendingRecord<T> first = request.first();
    return request.records().size() == 1 && first == first() && !first.wasSentAgain();
  }

  /** Returns the number of the last request taken, or 0 if there was none. */
  long lastNumber() {
    return lastNumber;
  }

  /** Removes a request that was answered or has failed. Returns null if it was already removed. */
  @Nullable SentRequest<T> complete(long number, long nowNanos) {
    SentRequest<T> request = unanswered.remove(number);
    if (request != null && isCurrent(request)) {
      inFlight--;
      inFlightSize -= request.size();
      inFlightBytes -= request.bytes();
      lingerSize = request.records().size() > 1 ? request.size() : 0;
      lingerDeadlineNanos = nowNanos + LINGER_NANOS;
    }
    return request;
  }

  /** Whether the request was sent after the last {@link #restart}. */
  boolean isCurrent(SentRequest<T> request) {
    return request.round() == round;
  }

  /**
   * Queues all sent records again, in order. Replies to the earlier requests are still accepted.
   */
  void restart() {
    round++;
    inFlight = 0;
    inFlightSize = 0;
    inFlightBytes = 0;
    lingerSize = 0;
    while (!sent.isEmpty()) {
      PendingRecord<T> last = sent.removeLast();
      waiting.addFirst(last);
      countWaiting(last, 1);
    }
  }

  /** Returns the sequence up to which this client knows every result. */
  long ackedThrough(long lastOffered) {
    PendingRecord<T> first = first();
    return first == null ? lastOffered : first.previous();
  }

  /** Removes all records, and returns the unsettled ones in order. */
  List<PendingRecord<T>> clear() {
    restart();
    List<PendingRecord<T>> unsettled = new ArrayList<>();
    for (PendingRecord<T> each : waiting) {
      if (!each.isSettled()) {
        unsettled.add(each);
      }
    }
    waiting.clear();
    waitingSize = 0;
    waitingBytes = 0;
    return unsettled;
  }

  private void dropSettled() {
    while (!sent.isEmpty() && sent.peek().isSettled()) {
      sent.poll();
    }
    while (!waiting.isEmpty() && waiting.peek().isSettled()) {
      countWaiting(waiting.poll(), -1);
    }
  }
}
