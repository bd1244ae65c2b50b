package io.oncefs.client.core;

import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.Prepare;
import io.oncefs.protocol.Destination;

/**
 * An action that a {@link WriterSession} asks its driver to perform. Effects run in the order
 * given.
 */
public sealed interface WriterEffect<T> {
  void runOn(Sink<T> sink);

  /** Performs effects. */
  interface Sink<T> {
    void send(Send<T> effect);

    void sendPrepare(SendPrepare<T> effect);

    void returnTurn(ReturnTurn<T> effect);

    void needTail(NeedTail<T> effect);

    void stalled(Stalled<T> effect);

    void succeed(Succeed<T> effect);

    void fail(Fail<T> effect);

    void endAt(EndAt<T> effect);

    void search(Search<T> effect);
  }

  /**
   * Sends an append to the primary. The driver reports the reply or failure under the same number.
   */
  record Send<T>(long number, Destination to, Append append, long timeoutNanos)
      implements WriterEffect<T> {
    @Override
    public void runOn(Sink<T> sink) {
      sink.send(this);
    }
  }

  /**
   * Sends a direct write to a replica other than the primary. The driver reports its vote under the
   * number of the matching {@link Send}.
   *
   * @param replica its index in the chunk's description
   */
  record SendPrepare<T>(
      long number, int replica, Destination to, Prepare prepare, long timeoutNanos)
      implements WriterEffect<T> {
    @Override
    public void runOn(Sink<T> sink) {
      sink.sendPrepare(this);
    }
  }

  /** Returns a direct write's grant to the primary. The session needs no reply. */
  record ReturnTurn<T>(Destination to, ChunkRequest.ReturnTurn turn) implements WriterEffect<T> {
    @Override
    public void runOn(Sink<T> sink) {
      sink.returnTurn(this);
    }
  }

  /** Looks up the tail. The driver reports it, or the failure, under the lookup's id. */
  record NeedTail<T>(long lookupId, TailRequest request, long deadlineNanos)
      implements WriterEffect<T> {
    @Override
    public void runOn(Sink<T> sink) {
      sink.needTail(this);
    }
  }

  /** Reports why the oldest unsettled append has to be sent again. */
  record Stalled<T>(T ticket, String problem) implements WriterEffect<T> {
    @Override
    public void runOn(Sink<T> sink) {
      sink.stalled(this);
    }
  }

  /** Reports that the append is in the file. */
  record Succeed<T>(T ticket, Appended appended) implements WriterEffect<T> {
    @Override
    public void runOn(Sink<T> sink) {
      sink.succeed(this);
    }
  }

  /** Reports that the append has finally failed. */
  record Fail<T>(T ticket, Failure failure) implements WriterEffect<T> {
    @Override
    public void runOn(Sink<T> sink) {
      sink.fail(this);
    }
  }

  /**
   * Reports the last tail that the session used. Later searches seal it and start from there, so
   * that a record they do not find can no longer arrive.
   */
  record EndAt<T>(Tail last) implements WriterEffect<T> {
    @Override
    public void runOn(Sink<T> sink) {
      sink.endAt(this);
    }
  }

  /**
   * Searches the chunks' idempotency records for the sequence. The append has succeeded if it is
   * there, and otherwise fails with {@code ifAbsent}.
   */
  record Search<T>(T ticket, long sequence, Failure ifAbsent) implements WriterEffect<T> {
    @Override
    public void runOn(Sink<T> sink) {
      sink.search(this);
    }
  }
}
