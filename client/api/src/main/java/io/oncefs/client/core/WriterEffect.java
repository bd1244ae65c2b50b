package io.oncefs.client.core;

import io.oncefs.protocol.ChunkRequest;
import io.oncefs.protocol.ChunkRequest.Append;
import io.oncefs.protocol.ChunkRequest.Prepare;
import io.oncefs.protocol.Destination;

/** What a {@link WriterSession} wants done, in the order given. */
public sealed interface WriterEffect<T> {
  void runOn(Outside<T> outside);

  /** Does what effects ask for. */
  interface Outside<T> {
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

  /** Send; the answer or failure comes back under the number. */
  record Send<T>(long number, Destination to, Append append, long timeoutNanos)
      implements WriterEffect<T> {
    @Override
    public void runOn(Outside<T> outside) {
      outside.send(this);
    }
  }

  /**
   * Send what {@link Send} has for the primary to another replica; its vote comes back under the
   * same number.
   *
   * @param replica its place in the chunk's description
   */
  record SendPrepare<T>(
      long number, int replica, Destination to, Prepare prepare, long timeoutNanos)
      implements WriterEffect<T> {
    @Override
    public void runOn(Outside<T> outside) {
      outside.sendPrepare(this);
    }
  }

  /** Send; nobody waits for the answer. */
  record ReturnTurn<T>(Destination to, ChunkRequest.ReturnTurn turn) implements WriterEffect<T> {
    @Override
    public void runOn(Outside<T> outside) {
      outside.returnTurn(this);
    }
  }

  /** Get a tail; it or the failure comes back, with the number of the question. */
  record NeedTail<T>(long question, TailRequest need, long deadlineNanos)
      implements WriterEffect<T> {
    @Override
    public void runOn(Outside<T> outside) {
      outside.needTail(this);
    }
  }

  /** The oldest append without an outcome has to be sent again, for this reason. */
  record Stalled<T>(T ticket, String problem) implements WriterEffect<T> {
    @Override
    public void runOn(Outside<T> outside) {
      outside.stalled(this);
    }
  }

  /** The append is in the file. */
  record Succeed<T>(T ticket, Appended appended) implements WriterEffect<T> {
    @Override
    public void runOn(Outside<T> outside) {
      outside.succeed(this);
    }
  }

  /** The append has failed, for good. */
  record Fail<T>(T ticket, Failure failure) implements WriterEffect<T> {
    @Override
    public void runOn(Outside<T> outside) {
      outside.fail(this);
    }
  }

  /**
   * Nothing is sent any more, and this tail was the last: whatever is looked for from now on has to
   * be looked for from there, once it is sealed. What is absent then can not come in any more.
   */
  record EndAt<T>(Tail last) implements WriterEffect<T> {
    @Override
    public void runOn(Outside<T> outside) {
      outside.endAt(this);
    }
  }

  /**
   * Look for the seq in the chunks' idempotency records: if it is there the append succeeded,
   * otherwise it failed thus.
   */
  record Search<T>(T ticket, long sequence, Failure ifAbsent) implements WriterEffect<T> {
    @Override
    public void runOn(Outside<T> outside) {
      outside.search(this);
    }
  }
}
