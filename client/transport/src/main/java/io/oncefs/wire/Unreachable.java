package io.oncefs.wire;

import io.oncefs.protocol.rpc.CallFailure;

/** No connection can be had now. An outcome, so it carries no stack. */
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

  /** What to tell the caller. */
  public String detail() {
    return String.valueOf(getMessage());
  }
}
