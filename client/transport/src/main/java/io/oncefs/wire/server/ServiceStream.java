package io.oncefs.wire.server;

import com.google.protobuf.MessageLite;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.oncefs.common.Limits;
import io.oncefs.wire.MessageBatcher;
import io.oncefs.wire.codec.MalformedMessage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The answering end of one stream. It asks gRPC for one message at a time, takes the calls in it,
 * and none while too much is unanswered or the other side does not take its answers; what is not
 * asked for waits at the caller. Answers come from any thread in any order, and leave together.
 *
 * @param <C> what comes
 * @param <A> what is sent back
 * @param <R> what that says
 */
final class ServiceStream<C, A extends MessageLite, R> extends ServerCall.Listener<byte[]>
    implements MemoryLimiter.Holder {
  /** What an unanswered call costs beside the bytes of it and of what it reads. */
  private static final int OVERHEAD_BYTES = 256;

  private final ServerCall<byte[], A> call;
  private final ServerCodec<C, A, R> answering;
  private final HandlerRunner handlers;
  private final MemoryLimiter quota;
  private final MemoryLimiter.Movement movement = new MemoryLimiter.Movement();
  private final Consumer<ServiceStream<?, ?, ?>> whenEnded;

  /** Sends: that of the connection, so that no other has to wake up. */
  private final Executor thread;

  /** Of the last message, what was not taken yet; only for that thread, as the next two. */
  private final Queue<C> arrived = new ArrayDeque<>();

  private Shared arrivedIn = new Shared(0, 0);
  private boolean asked;

  /** All of what follows is guarded by this. */
  private int unanswered;

  private long unansweredBytes;
  private final ResponseQueue<A> leaving;

  /** Come of a message that is not whole. */
  private long arrivingBytes;

  private boolean finishing;

  ServiceStream(
      ServerCall<byte[], A> call,
      ServerCodec<C, A, R> answering,
      HandlerRunner handlers,
      MemoryLimiter quota,
      Consumer<ServiceStream<?, ?, ?>> whenEnded,
      Executor thread,
      MessageBatcher together) {
    this.call = call;
    this.answering = answering;
    this.handlers = handlers;
    this.quota = quota;
    this.whenEnded = whenEnded;
    this.thread = thread;
    this.leaving = new ResponseQueue<>(call, together, answering::together);
  }

  /** Begins to take calls. */
  void start() {
    leaving.start();
    takeMore();
  }

  @Override
  public void onMessage(byte[] bytes) {
    C first;
    try {
      first = answering.parse(bytes);
    } catch (MalformedMessage unreadable) {
      // Without an id it cannot be answered, and nothing after it can be trusted.
      end(Status.INVALID_ARGUMENT.withDescription(unreadable.getMessage()));
      return;
    }
    List<C> others = answering.others(first);
    if (!MessageBatcher.mayBe(others.size(), bytes.length)) {
      end(Status.INVALID_ARGUMENT.withDescription("too many calls in one message"));
      return;
    }
    arrived.add(first);
    arrived.addAll(others);
    arrivedIn = new Shared(bytes.length, arrived.size());
    asked = false;
    takeMore();
  }

  private void take(C message) {
    long cost = OVERHEAD_BYTES + answering.asksFor(message);
    Answer answer = new Answer(answering.idOf(message), cost, arrivedIn);
    R refusal;
    synchronized (this) {
      unanswered++;
      unansweredBytes += cost + arrivedIn.hold();
      refusal = finishing ? answering.finishing() : null;
    }
    if (refusal != null) {
      answer.accept(refusal);
      return;
    }
    try {
      if (!handlers.run(answering.taken(message, answer))) {
        answer.giveIfDue(answering.failed());
      }
    } catch (MalformedMessage malformed) {
      answer.accept(answering.malformed(malformed));
    }
  }

  @Override
  public void onReady() {
    boolean finished;
    long more;
    synchronized (this) {
      more = -leaving.untakenBytes();
      leaving.onReady();
      more += leaving.untakenBytes();
      finished = finishIfDone();
    }
    quota.changed(this, more);
    if (finished) {
      whenEnded.accept(this);
    } else {
      takeMore();
    }
  }

  /** Takes what has come, as far as it may be unanswered; then asks for the next message. */
  private void takeMore() {
    while (!arrived.isEmpty() && mayTake()) {
      take(arrived.remove());
    }
    if (arrived.isEmpty() && !asked && mayTake()) {
      asked = true;
      call.request(1);
    }
  }

  private synchronized boolean mayTake() {
    return !leaving.haveEnded()
        && (!finishing || answering.finishing() != null)
        && unanswered < Limits.STREAM_UNANSWERED_MAX
        && unansweredBytes + leaving.waitingBytes() < Limits.STREAM_UNANSWERED_BYTES_MAX
        && !leaving.isTooMuch();
  }

  private void answered(Answer answer, R reply) {
    A message = answering.write(answer.id, reply);
    boolean sendDue;
    synchronized (this) {
      unanswered--;
      unansweredBytes -= answer.cost + answer.cameIn.release();
      sendDue = leaving.add(message);
    }
    if (sendDue) {
      thread.execute(
          () -> {
            if (!handlers.run(this::sendLeaving)) {
              cutOff();
            }
          });
    }
  }

  /** What was answered since the thread had last time for it leaves together. */
  private void sendLeaving() {
    boolean sent;
    boolean finished;
    long more;
    synchronized (this) {
      more = -leaving.untakenBytes();
      sent = leaving.send();
      more += leaving.untakenBytes();
      finished = sent && finishIfDone();
    }
    quota.changed(this, more);
    if (!sent) {
      cutOff();
    } else if (finished) {
      whenEnded.accept(this);
    } else {
      takeMore();
    }
  }

  /** So much has come of a message that is not whole; 0 once it is. */
  void arriving(long bytes) {
    long more;
    synchronized (this) {
      more = leaving.haveEnded() ? 0 : bytes - arrivingBytes;
      arrivingBytes += more;
    }
    quota.changed(this, more);
  }

  @Override
  public synchronized long heldBytes() {
    return leaving.untakenBytes() + arrivingBytes;
  }

  @Override
  public MemoryLimiter.Movement movement() {
    return movement;
  }

  /** What its caller has not taken, or not sent to its end, is dropped. */
  @Override
  public void cutOff() {
    synchronized (this) {
      leaving.cutOff(answering.nothing());
    }
    abandon();
  }

  /** The caller will send nothing more. */
  @Override
  public void onHalfClose() {
    finish();
  }

  /** Takes nothing more, answers what is unanswered, then ends once that is taken. */
  void finish() {
    boolean finished;
    synchronized (this) {
      finishing = true;
      finished = finishIfDone();
    }
    if (finished) {
      whenEnded.accept(this);
    }
  }

  private boolean finishIfDone() {
    if (!finishing || leaving.haveEnded() || unanswered > 0 || !leaving.areTaken()) {
      return false;
    }
    leaving.close(Status.UNAVAILABLE.withDescription("this stream is finished"));
    return true;
  }

  private void end(Status status) {
    sendLeaving();
    synchronized (this) {
      if (!leaving.haveEnded() && leaving.untakenBytes() == 0) {
        leaving.close(status);
      }
    }
    cutOff();
  }

  @Override
  public void onCancel() {
    abandon();
  }

  @Override
  public void onComplete() {
    abandon();
  }

  /** Sends nothing more, not even answers. */
  void abandon() {
    long dropped;
    synchronized (this) {
      dropped = heldBytes();
      leaving.abandon();
      arrivingBytes = 0;
    }
    quota.changed(this, -dropped);
    whenEnded.accept(this);
  }

  /** The bytes of a message, of which each of its calls keeps all until it is answered. */
  private static final class Shared {
    private final long bytes;
    private int calls;
    private boolean held;

    Shared(long bytes, int calls) {
      this.bytes = bytes;
      this.calls = calls;
    }

    /** One of its calls is taken; returns what is in use with it that was not. */
    long hold() {
      long more = held ? 0 : bytes;
      held = true;
      return more;
    }

    /** One of them is answered; returns what is free with it. */
    long release() {
      calls--;
      return calls == 0 ? bytes : 0;
    }
  }

  /** Hands the one answer of a call to the stream. */
  private final class Answer implements Consumer<R> {
    private final long id;
    private final long cost;
    private final Shared cameIn;
    private boolean given;

    Answer(long id, long cost, Shared cameIn) {
      this.id = id;
      this.cost = cost;
      this.cameIn = cameIn;
    }

    @Override
    public void accept(R reply) {
      if (!giveIfDue(reply)) {
        handlers.report("a call was answered twice; the second answer is " + reply);
      }
    }

    boolean giveIfDue(R reply) {
      synchronized (this) {
        if (given) {
          return false;
        }
        given = true;
      }
      answered(this, reply);
      return true;
    }
  }
}
