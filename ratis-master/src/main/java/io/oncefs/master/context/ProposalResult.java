package io.oncefs.master.context;

import io.oncefs.master.log.LogException;
import io.oncefs.master.model.Result;

/** Describes the result of proposing a command to the Raft log. */
public sealed interface ProposalResult {
  /**
   * It is in the log, and this node has applied it.
   *
   * @param repeated whether the request had been carried out before
   */
  record Applied(Result result, boolean repeated) implements ProposalResult {}

  /** It is not known to be in the log; the exception says whether it may be. */
  record Lost(LogException why) implements ProposalResult {}
}
