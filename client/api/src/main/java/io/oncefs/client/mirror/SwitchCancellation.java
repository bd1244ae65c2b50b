package io.oncefs.client.mirror;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.client.core.Failure.Kind;
import io.oncefs.client.mirror.SwitchState.State;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.protocol.mirror.SwitchStep;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes the source of an interrupted switchover writable again. It never thaws a source that has
 * handed over. An instance runs once, on the loop of its links. {@link SwitchState} lists its
 * states.
 */
final class SwitchCancellation {
  private final Link forward;
  private final Link backward;
  private final boolean force;
  private final SwitchState state = new SwitchState();

  SwitchCancellation(Link forward, Link backward, boolean force) {
    this.forward = forward;
    this.backward = backward;
    this.force = force;
  }

  CompletableFuture<Void> run() {
    return forward
        .askSource(new MasterRequest.Stat(forward.settings.source()), MasterReply.Status.class)
        .thenCompose(exists -> forward.sourceStatus())
        .thenCompose(source -> onInspected(source.orElse(null)));
  }

  private CompletableFuture<Void> onInspected(@Nullable MirrorStatus source) {
    if (source == null || source.phase() == Phase.PROMOTED) {
      return state.finish();
    } else if (source.details().stage() == SwitchStage.HANDED_OVER) {
      return Link.refuse(
          Kind.PRECONDITION_FAILED,
          "the switchover can no longer be cancelled; repeat it to complete it, and then switch"
              + " back");
    } else if (source.details().stage() != SwitchStage.DRAINING) {
      return Link.refuse(
          Kind.PRECONDITION_FAILED,
          "source: " + source.path() + " is a mirror, and is not in a switchover");
    } else if (force) {
      return thaw(source);
    }
    return SwitchChecks.sameMirror(forward, source.details().sourceMirror())
        .thenCompose(
            target ->
                SwitchChecks.isPromoted(target)
                    ? SwitchChecks.promotedMeanwhile(target)
                    : thaw(source));
  }

  private CompletableFuture<Void> thaw(MirrorStatus source) {
    state.enter(State.THAWING);
    invariant(source.details().stage() == SwitchStage.DRAINING, "%s cannot be thawed", source);
    return backward
        .guarded(source.details().id(), List.of(new SwitchStep.Thaw()))
        .thenCompose(thawed -> state.finish());
  }
}
