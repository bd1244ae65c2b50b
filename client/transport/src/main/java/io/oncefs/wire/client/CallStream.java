package io.oncefs.wire.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.oncefs.protocol.CallContext;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.wire.DeadlineTracker;
import io.oncefs.wire.Endpoint;
import io.oncefs.wire.ListenerRunner;
import io.oncefs.wire.MessageBatcher;
import io.oncefs.wire.Network;
import io.oncefs.wire.Unreachable;
import io.oncefs.wire.VersionHeader;
import io.oncefs.wire.codec.MalformedMessage;
import io.oncefs.wire.server.CallerAuthentication;
import io.oncefs.wire.server.ClientAdmission;
import java.util.Collection;
import java.util.List;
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

  /** This and the following fields are guarded by the monitor. */
  private final CallQueue<M, R> calls;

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
    this.calls = new CallQueue<>(codec.callsMax());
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
    VersionHeader.addTo(headers);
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
      if (calls.offer(pending)) {
        onAccepted();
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

  private void onAccepted() {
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
    codec.onHeaders(headers);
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
    while (sent && endReason == null && calls.hasUnsent() && call.isReady()) {
      // Set before gRPC calls onReady, because from now on a failure leaves the outcome unknown.
      connected = true;
      sent = send(calls.takeMessage(batcher, codec::combine));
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
      answered = calls.takeAnswered(codec.idOf(answer));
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
      abandoned = calls.takeAll();
    }
    failAll(abandoned, failure, detail);
  }

  @Override
  public boolean expire(long nowNanos) {
    List<PendingCall<M, R>> overdue;
    boolean waiting;
    synchronized (this) {
      overdue = calls.takeOverdue(nowNanos);
      // Stays watched for one more tick, so that consecutive calls do not each start a timer.
      waiting = !calls.isEmpty() || usedSinceCheck;
      usedSinceCheck = false;
      watched = waiting;
    }
    if (!overdue.isEmpty()) {
      failAll(overdue, CallFailure.TIMEOUT, "no answer from " + address + " in time");
    }
    return waiting;
  }

  private void failAll(Collection<PendingCall<M, R>> failed, CallFailure failure, String detail) {
    network.loop().execute(() -> failed.forEach(each -> each.fail(failure, detail)));
  }
}
