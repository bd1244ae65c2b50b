package io.oncefs.ops.gateway.stream;

import io.oncefs.client.SharedWriter;
import io.oncefs.runtime.Clock;
import java.io.IOException;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Appends the requests of one producer to one file. The primary decides which request is the next,
 * so any number of gateways can do this at once.
 */
final class ProducerWriter {
  /** How long a request waits for its predecessor to arrive on another connection. */
  private static final long REORDER_NANOS = 250_000_000L;

  /** A new epoch races with the old one until its first record is stored. */
  private static final int ATTEMPTS_MAX = 100;

  /**
   * An accepted request.
   *
   * @param latest the producer's latest stored request
   * @param end the position after the new record; -1 if the request's number was already used. The
   *     caller must then check that it was used for the same body.
   */
  record Accepted(Producer latest, long end) {}

  /** A check that runs if the request is the producer's next one, just before it is stored. */
  interface Precondition {
    /** Checks a request that is going to follow the writer's last sequence, {@code previous}. */
    void check(long previous) throws IOException;
  }

  private final SharedWriter writer;
  private final Clock clock;
  private final PriorityQueue<Long> inFlight = new PriorityQueue<>();
  private long confirmed;
  private volatile boolean continued;

  ProducerWriter(SharedWriter writer, Clock clock) {
    this.writer = writer;
    this.clock = clock;
  }

  /**
   * Lets a producer go on after the move to TLS, which has given its writer another name. An empty
   * record takes the new writer to the sequence of the old one.
   */
  void continueFromPlaintext(StreamFile stream, Producer producer) throws IOException {
    if (stream.caller().secure() && !continued) {
      long earlier =
          writer.lastSequence() > 0
              ? 0
              : stream.plaintextSequence(Producer.writerOf(producer.id()));
      if (earlier > 0) {
        var _ = writer.appendAfter(0, earlier, new byte[0]);
      }
      continued = true;
    }
  }

  Accepted append(Producer request, byte[] bytes, @Nullable Precondition precondition)
      throws IOException {
    long sequence = request.sequence();
    begin(sequence);
    long last = 0;
    try {
      // Without a precondition, it saves a round trip to assume that the request is the next.
      long expected =
          precondition != null ? writer.lastSequence() : request.seq() == 0 ? 0 : sequence - 1;
      boolean waited = false;
      for (int i = 0; i < ATTEMPTS_MAX; i++) {
        if (expected >= sequence) {
          return new Accepted(request.unlessFenced(expected), -1);
        } else if (request.follows(expected)) {
          if (precondition != null) {
            precondition.check(expected);
          }
          SharedWriter.Result result = writer.appendAfter(expected, sequence, bytes);
          last = result.lastSequence();
          if (result.outcome() == SharedWriter.Outcome.APPENDED) {
            return new Accepted(request, result.offset() + bytes.length);
          }
          expected = last;
        } else if (waited) {
          throw request.gapAfter(expected);
        } else {
          awaitPredecessor(sequence);
          waited = true;
          expected = writer.lastSequence();
        }
      }
      throw StreamError.unavailable("another process keeps appending as this producer");
    } finally {
      end(sequence, last);
    }
  }

  /** Returns the producer's latest request if it has used this one's number, and otherwise null. */
  @Nullable Producer findStored(Producer request) throws IOException {
    long last = writer.lastSequence();
    return last < request.sequence() ? null : request.unlessFenced(last);
  }

  private synchronized void begin(long sequence) {
    inFlight.add(sequence);
  }

  private synchronized void end(long sequence, long last) {
    inFlight.remove(sequence);
    confirmed = Math.max(confirmed, last);
    notifyAll();
  }

  /** Waits briefly, and for as long as this gateway is working on an earlier request. */
  private synchronized void awaitPredecessor(long sequence) throws StreamError {
    long deadline = clock.nanos() + REORDER_NANOS;
    try {
      while (confirmed < sequence - 1
          && (inFlight.element() < sequence || deadline - clock.nanos() > 0)) {
        TimeUnit.NANOSECONDS.timedWait(this, REORDER_NANOS);
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw StreamError.unavailable("the gateway is stopping");
    }
  }
}
