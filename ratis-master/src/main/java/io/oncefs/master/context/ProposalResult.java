package io.oncefs.master.context;

import io.oncefs.master.log.LogException;
import io.oncefs.master.model.Result;

/** Describes the result of proposing a command to the Raft log. */
public sealed interface ProposalResult {
  /**
   * The command is in the log, and this node has applied it.
   *
   * @param repeated whether the request had already been applied by an earlier entry
   */
  record Applied(Result result, boolean repeated) implements ProposalResult {}

  /** The command is not known to be in the log. The cause says whether it may be. */
  record Lost(LogException cause) implements ProposalResult {}
}
