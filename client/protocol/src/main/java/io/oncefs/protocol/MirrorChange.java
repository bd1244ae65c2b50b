package io.oncefs.protocol;

import static io.oncefs.protocol.CallContext.Role.ADMIN;

import io.oncefs.protocol.mirror.MirrorStep;
import java.util.List;

/**
 * Applies steps to the mirror at a path, in order and in one log entry. Unlike other changes, it
 * keeps the steps before one that is refused. The answer is the directory's status.
 *
 * @param session a random number that the sender has {@linkplain MirrorStep.Attach attached}
 */
@SentBy(ADMIN)
public record MirrorChange(RequestId request, String path, long session, List<MirrorStep> steps)
    implements MasterRequest.Change {
  public MirrorChange {
    steps = List.copyOf(steps);
  }
}
