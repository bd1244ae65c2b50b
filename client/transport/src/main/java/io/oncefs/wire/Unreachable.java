package io.oncefs.wire;

import io.oncefs.protocol.rpc.CallFailure;

/** Thrown when no connection is available. It is an expected outcome, so it has no stack trace. */
public final class Unreachable extends Exception {
  private static final long serialVersionUID = 1L;

  private final CallFailure failure;

  public Unreachable(String message) {
    this(message, CallFailure.UNREACHABLE);
  }

  public Unreachable(String message, CallFailure failure) {
    super(message, null, false, false);
    this.failure = failure;
  }

  public CallFailure failure() {
    return failure;
  }

  /** Returns the message for the caller. */
  public String detail() {
    return String.valueOf(getMessage());
  }
}
