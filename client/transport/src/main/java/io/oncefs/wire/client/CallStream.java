package io.oncefs.wire.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.oncefs.common.Limits;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.wire.DeadlineTracker;
import io.oncefs.wire.Endpoint;
import io.oncefs.wire.ListenerRunner;
import io.oncefs.wire.MessageBatcher;
import io.oncefs.wire.Network;
import io.oncefs.wire.Unreachable;
import io.oncefs.wire.codec.MalformedMessage;
import io.oncefs.wire.server.CallerAuthentication;
import io.oncefs.wire.server.ClientAdmission;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The client's end of one stream to a chunkserver or a master. Calls are sent in the order in which
 * they are offered, and replies arrive in any order. gRPC gets only as much as it can send soon.
 * The rest waits here, where it is counted and can still be withdrawn. When the stream ends, it
 * fails its pending calls and accepts no more.
 *
 * @param <M> the Protobuf call
 * @param <A> the Protobuf answer
 * @param <R> the decoded reply
 */
final class CallStream<M, A, R> extends ClientCall.Listener<byte[]>
    implements DeadlineTracker.Watched {
  /** How many bytes gRPC may buffer before it reports that it is not ready. */
  private static final int SENDING_BYTES = 1 << 20;

  /** The memory that a queued call needs in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 256;

  /**
   * How many messages are requested from gRPC at a time. It delivers no more than were requested,
   * so the request must be renewed.
   */
  private static final int REQUEST_BATCH = 1 << 10;

  private final ClientCodec<M, A, R> codec;
  private final Network network;
  private final Endpoint endpoint;
  private final String address;
  private final ManagedChannel channel;
  private final ClientCall<M, byte[]> call;

  /** The messages received since the last request. gRPC delivers them one at a time. */
  private int messagesReceived;

  /**
   * The thread that sends. It is the connection's own as soon as that is known, which saves a
   * wake-up.
   */
  private volatile Executor thread;

  private volatile MessageBatcher batcher = MessageBatcher.UNBATCHED;

  /** The pending calls, in order. This and the following fields are guarded by the monitor. */
  private final Map<Long, PendingCall<M, R>> unanswered = new LinkedHashMap<>();

  private final Queue<PendingCall<M, R>> queued = new ArrayDeque<>();
  private long queuedBytes;
  private long nearestDeadlineNanos;
  private boolean sendDue;
  private boolean watched;
  private boolean usedSinceCheck;
  private boolean connected;
  private @Nullable String endReason;

  private CallStream(
      ClientCodec<M, A, R> codec,
      Network network,
      Endpoint endpoint,
      String address,
      ManagedChannel channel) {
    this.codec = codec;
    this.network = network;
    this.endpoint = endpoint;
    this.address = address;
    this.channel = channel;
    this.thread = network.thread();
    this.call =
        Endpoint.newCall(
            channel, codec.method(), CallOptions.DEFAULT.withOnReadyThreshold(SENDING_BYTES));
  }

  /** Opens a stream. It connects in the background if necessary. */
  static <M, A, R> CallStream<M, A, R> open(
      ClientCodec<M, A, R> codec, Network network, Endpoint endpoint, String address)
      throws Unreachable {
    CallStream<M, A, R> stream =
        new CallStream<>(codec, network, endpoint, address, endpoint.channel());
    Metadata headers = MessageBatcher.headers();
    if (network.isServer()) {
      ClientAdmission.markAsServer(headers);
    }
    if (codec.serverRole() == CallContext.Role.MASTER) {
      CallerAuthentication.present(network.credentials().bearerToken(), headers);
    }
    stream.call.start(stream, headers);
    // Requests twice the amount, so that one half is always outstanding while the other is
    // consumed.
    stream.call.request(2 * REQUEST_BATCH);
    return stream;
  }

  /**
   * Accepts a call, and guarantees it an outcome.
   *
   * @return false if the stream has ended. The call is then unchanged.
   */
  boolean offer(PendingCall<M, R> pending) {
    synchronized (this) {
      if (endReason != null) {
        return false;
      }
      if (hasCapacityFor(pending)) {
        accept(pending);
        return true;
      }
    }
    // The stream itself is healthy, so only this call is refused.
    network.loop().execute(() -> codec.overloaded(pending, address));
    return true;
  }

  /** Returns why the stream has ended, or null if it has not. */
  synchronized @Nullable String endReason() {
    return endReason;
  }

  private boolean hasCapacityFor(PendingCall<M, R> pending) {
    return unanswered.size() < codec.callsMax()
        && (queued.isEmpty()
            || queuedBytes + pending.bytes() + OVERHEAD_BYTES <= Limits.STREAM_QUEUED_BYTES_MAX);
  }

  private void accept(PendingCall<M, R> pending) {
    if (unanswered.isEmpty() || pending.deadlineNanos() - nearestDeadlineNanos < 0) {
      nearestDeadlineNanos = pending.deadlineNanos();
    }
    unanswered.put(pending.id(), pending);
    queued.add(pending);
    queuedBytes += pending.bytes() + OVERHEAD_BYTES;
    if (!sendDue && call.isReady()) {
      sendDue = true;
      thread.execute(() -> ListenerRunner.run(network.host().faults(), this::sendQueued));
    }
    usedSinceCheck = true;
    if (!watched) {
      watched = true;
      network.deadlines().watch(this);
    }
  }

  @Override
  public void onHeaders(Metadata headers) {
    thread = network.thread();
    batcher = MessageBatcher.forPeer(headers);
  }

  @Override
  public synchronized void onReady() {
    connected = true;
    sendQueued();
  }

  /** Sends the queued calls, combined into as few messages as possible. */
  private synchronized void sendQueued() {
    sendDue = false;
    boolean sent = true;
    while (sent && endReason == null && !queued.isEmpty() && call.isReady()) {
      // Set before gRPC calls onReady, because from now on a failure leaves the outcome unknown.
      connected = true;
      sent = send(batcher.take(queued, PendingCall::bytes, this::messageOf, codec::combine));
    }
  }

  /**
   * Returns false if no network memory is available. gRPC then ends the call and reports the cause.
   */
  private boolean send(M message) {
    try {
      call.sendMessage(message);
      return true;
    } catch (OutOfMemoryError noMemory) {
      return false;
    }
  }

  private M messageOf(PendingCall<M, R> outgoing) {
    queuedBytes -= outgoing.bytes() + OVERHEAD_BYTES;
    return outgoing.takeMessage();
  }

  @Override
  public void onMessage(byte[] bytes) {
    requestMore();
    A answer;
    try {
      answer = codec.parse(bytes);
    } catch (MalformedMessage unreadable) {
      end(CallFailure.MALFORMED, address + ": " + unreadable.getMessage());
      call.cancel("the reply is malformed", null);
      return;
    }
    dispatch(answer);
    codec.others(answer).forEach(this::dispatch);
  }

  private void dispatch(A answer) {
    PendingCall<M, R> answered;
    synchronized (this) {
      connected = true;
      answered = unanswered.remove(codec.idOf(answer));
    }
    if (answered == null) {
      // The call has already timed out.
      return;
    }
    ListenerRunner.run(network.host().faults(), () -> deliver(answered, answer));
  }

  /** Replies need no flow control, because each answers a call, and the calls are bounded. */
  private void requestMore() {
    messagesReceived++;
    if (messagesReceived == REQUEST_BATCH) {
      messagesReceived = 0;
      call.request(REQUEST_BATCH);
    }
  }

  private void deliver(PendingCall<M, R> answered, A answer) {
    try {
      answered.succeed(codec.reply(answer));
    } catch (MalformedMessage malformed) {
      answered.fail(CallFailure.MALFORMED, String.valueOf(malformed.getMessage()));
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    boolean wasConnected;
    synchronized (this) {
      wasConnected = connected && !ClientAdmission.wasRefused(trailers);
    }
    GrpcFailures.StreamFailure result = codec.failureOf(address, status, wasConnected);
    if (result.failure() == CallFailure.UNAUTHENTICATED) {
      endpoint.onRejected(channel, result.detail());
    } else if (status.getCode() == Status.Code.UNAVAILABLE) {
      endpoint.onBroken(channel, wasConnected, status.getCause(), result.detail());
    }
    end(result.failure(), result.detail());
  }

  /** Closes the stream from this side, and fails its pending calls. */
  void close(String reason) {
    end(CallFailure.BROKEN, reason);
    call.cancel(reason, null);
  }

  private void end(CallFailure failure, String detail) {
    Collection<PendingCall<M, R>> abandoned;
    synchronized (this) {
      if (endReason != null) {
        return;
      }
      endReason = detail;
      abandoned = new ArrayList<>(unanswered.values());
      unanswered.clear();
      queued.clear();
      queuedBytes = 0;
    }
    failAll(abandoned, failure, detail);
  }

  @Override
  public boolean expire(long nowNanos) {
    List<PendingCall<M, R>> overdue = new ArrayList<>();
    boolean waiting;
    synchronized (this) {
      if (!unanswered.isEmpty() && nowNanos - nearestDeadlineNanos >= 0) {
        takeOverdue(nowNanos, overdue);
      }
      // Stays watched for one more tick, so that consecutive calls do not each start a timer.
      waiting = !unanswered.isEmpty() || usedSinceCheck;
      usedSinceCheck = false;
      watched = waiting;
    }
    if (!overdue.isEmpty()) {
      failAll(overdue, CallFailure.TIMEOUT, "no answer from " + address + " in time");
    }
    return waiting;
  }

  private void takeOverdue(long nowNanos, List<PendingCall<M, R>> overdue) {
    long nearest = Long.MAX_VALUE;
    for (Iterator<PendingCall<M, R>> each = unanswered.values().iterator(); each.hasNext(); ) {
      PendingCall<M, R> pending = each.next();
      long left = pending.deadlineNanos() - nowNanos;
      if (left <= 0) {
        each.remove();
        overdue.add(pending);
      }
      nearest = left <= 0 ? nearest : Math.min(nearest, left);
    }
    nearestDeadlineNanos = nowNanos + nearest;
    queued.removeIf(
        pending -> {
          boolean withdrawn = !unanswered.containsKey(pending.id());
          queuedBytes -= withdrawn ? pending.bytes() + OVERHEAD_BYTES : 0;
          return withdrawn;
        });
  }

  private void failAll(Collection<PendingCall<M, R>> calls, CallFailure failure, String detail) {
    network.loop().execute(() -> calls.forEach(each -> each.fail(failure, detail)));
  }
}
