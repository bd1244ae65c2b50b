package io.oncefs.master.core.mirror;

import io.oncefs.master.model.Result;
import io.oncefs.protocol.MasterReply;

/**
 * Ends the change of a mirror at a step that is refused. An expected outcome, so it has no stack
 * trace.
 */
final class StepRefused extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient Result.Refused refusal;

  StepRefused(Result.Refused refusal) {
    super(refusal.message(), null, false, false);
    this.refusal = refusal;
  }

  StepRefused(MasterReply.Failed.Code code, String message) {
    this(new Result.Refused(code, message));
  }

  Result.Refused refusal() {
    return refusal;
  }
}
