package io.oncefs.wire.server;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.oncefs.wire.MessageBatcher;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BiFunction;

/**
 * Holds a stream's replies until the client has read them, and sends waiting ones together. Guarded
 * by its stream's lock.
 *
 * @param <A> what is sent
 */
final class ResponseQueue<A extends MessageLite> {
  /** What one that waits costs beside its bytes. */
  private static final int OVERHEAD_BYTES = 256;

  /** So much gRPC may hold before it is too much. */
  private static final int UNTAKEN_BYTES = 4 << 20;

  /** Of which so many are on their way as a rule, and are not counted. */
  private static final int SENDING_BYTES = 256 << 10;

  private final ServerCall<byte[], A> call;
  private final MessageBatcher together;
  private final BiFunction<A, List<A>, A> join;

  /** Not given to gRPC yet. */
  private final Queue<A> waiting = new ArrayDeque<>();

  private long waitingBytes;
  private boolean sendDue;

  /** Given to gRPC since the caller had last taken nearly all. */
  private long untakenBytes;

  private boolean ended;

  /**
   * @param join makes one message of the first and the others
   */
  ResponseQueue(
      ServerCall<byte[], A> call, MessageBatcher together, BiFunction<A, List<A>, A> join) {
    this.call = call;
    this.together = together;
    this.join = join;
  }

  /** Opens the stream in this direction. */
  void start() {
    call.setOnReadyThreshold(SENDING_BYTES);
    call.sendHeaders(MessageBatcher.headers());
  }

  /** Lets one more wait; returns whether somebody has to be told to {@link #send}. */
  boolean add(A answer) {
    if (ended) {
      return false;
    }
    waiting.add(answer);
    waitingBytes += costOf(answer);
    boolean first = !sendDue;
    sendDue = true;
    return first;
  }

  private static int costOf(MessageLite answer) {
    return OVERHEAD_BYTES + answer.getSerializedSize();
  }

  /** Sends all that wait. False if the network has no memory for it: then nothing more is sent. */
  boolean send() {
    sendDue = false;
    boolean sent = true;
    while (sent && !ended && !waiting.isEmpty()) {
      sent = send(together.take(waiting, A::getSerializedSize, this::leaves, join));
    }
    return sent;
  }

  private A leaves(A answer) {
    waitingBytes -= costOf(answer);
    return answer;
  }

  private boolean send(A message) {
    try {
      call.sendMessage(message);
      untakenBytes = call.isReady() ? 0 : untakenBytes + message.getSerializedSize();
    } catch (OutOfMemoryError held) {
      // gRPC has closed the call.
      ended = true;
    }
    return !ended;
  }

  /** The caller may have taken some. */
  void onReady() {
    if (call.isReady()) {
      untakenBytes = 0;
    }
  }

  /** What waits to be sent costs so much. */
  long waitingBytes() {
    return waitingBytes;
  }

  long untakenBytes() {
    return untakenBytes;
  }

  /** Whether the caller leaves more untaken than it should. */
  boolean isTooMuch() {
    return untakenBytes >= UNTAKEN_BYTES && !call.isReady();
  }

  /** Whether the caller has taken all there were. */
  boolean areTaken() {
    return waiting.isEmpty() && untakenBytes == 0;
  }

  /** Whether nothing is sent any more. */
  boolean haveEnded() {
    return ended;
  }

  /** Ends the stream; what was sent still arrives. */
  void close(Status status) {
    ended = true;
    call.close(status, new Metadata());
  }

  /**
   * Ends the stream, and what was sent with it.
   *
   * @param nothing drops the call when it is sent
   */
  void cutOff(A nothing) {
    if (!ended) {
      ended = true;
      call.sendMessage(nothing);
    }
  }

  /** Nobody waits for them any more. */
  void abandon() {
    ended = true;
    waiting.clear();
    untakenBytes = 0;
  }
}
