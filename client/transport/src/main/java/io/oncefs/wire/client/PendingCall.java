package io.oncefs.wire.client;

import io.oncefs.common.Checks;
import io.oncefs.protocol.rpc.CallFailure;
import io.oncefs.protocol.rpc.CallListener;
import org.jspecify.annotations.Nullable;

/**
 * A call that has no outcome yet. Its stream decides under its lock which thread completes it.
 *
 * @param <M> the message to send
 * @param <R> the reply
 */
final class PendingCall<M, R> {
  private final long id;
  private final int bytes;
  private final long deadlineNanos;
  private final CallListener<R> listener;

  /** Cleared as soon as it is sent, because it holds the payload. */
  private @Nullable M message;

  /**
   * @param bytes the size of the message
   */
  PendingCall(long id, M message, int bytes, long deadlineNanos, CallListener<R> listener) {
    this.id = id;
    this.bytes = bytes;
    this.deadlineNanos = deadlineNanos;
    this.listener = listener;
    this.message = message;
  }

  long id() {
    return id;
  }

  int bytes() {
    return bytes;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /** Returns the message to send. It may be called only once. */
  M takeMessage() {
    M taken = message;
    Checks.invariant(taken != null, "call %s is sent twice", id);
    message = null;
    return java.util.Objects.requireNonNull(taken);
  }

  void succeed(R reply) {
    listener.onReply(reply);
  }

  void fail(CallFailure failure, String detail) {
    listener.onFailure(failure, detail);
  }
}
