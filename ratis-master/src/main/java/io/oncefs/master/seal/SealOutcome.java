package io.oncefs.master.seal;

import io.oncefs.common.Position;
import io.oncefs.common.StoreId;
import io.oncefs.master.context.ProposalResult;
import io.oncefs.master.model.Result;
import io.oncefs.protocol.ChunkInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes the outcome of a request to seal a chunk. */
public sealed interface SealOutcome {
  /** The chunk is sealed. The next tail is included if one was requested and could be opened. */
  record Decided(Position at, @Nullable ChunkInfo nextTail) implements SealOutcome {}

  /** The chunk cannot be sealed. */
  record Refused(Result.Refused cause) implements SealOutcome {}

  /** The outcome is unknown, because this node no longer leads. */
  record Lost(ProposalResult.Lost cause) implements SealOutcome {}

  /** Too many requests are already waiting for this seal. */
  record Overloaded() implements SealOutcome {}

  /** The seal is taking longer than a request may wait. A retry joins the same seal. */
  record InProgress(List<StoreId> awaited) implements SealOutcome {
    public InProgress {
      awaited = List.copyOf(awaited);
    }
  }
}
