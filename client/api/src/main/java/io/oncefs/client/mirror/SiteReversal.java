package io.oncefs.client.mirror;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.client.core.Failure.Kind;
import io.oncefs.client.mirror.SwitchState.State;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.protocol.mirror.SwitchStep;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes the target, which was the source before a failover, a mirror of the promoted site. It moves
 * a tree aside only if the other site is a promoted copy of that same tree. An instance runs once,
 * on the loop of its links. {@link SwitchState} lists its states.
 */
final class SiteReversal {
  private final Link forward;
  private final Link backward;
  private final SwitchState state = new SwitchState();

  /** The target's status at the start; null if it has never been frozen or a mirror. */
  private @Nullable MirrorStatus target;

  SiteReversal(Link forward, Link backward) {
    this.forward = forward;
    this.backward = backward;
  }

  CompletableFuture<Void> run() {
    return forward
        .targetStatus()
        .thenAccept(status -> target = status.orElse(null))
        .thenCompose(read -> forward.sourceStatus())
        .thenCompose(source -> inspectSource(source.orElse(null)));
  }

  private CompletableFuture<Void> inspectSource(@Nullable MirrorStatus source) {
    if (source == null || source.phase() != Phase.PROMOTED) {
      return Link.refuse(
          Kind.PRECONDITION_FAILED,
          "source: "
              + forward.settings.source()
              + " is not a promoted mirror; run this command on the old source, and name the"
              + " promoted site with --from");
    }
    return forward.identifySource().thenCompose(cluster -> onInspected(source, cluster));
  }

  private CompletableFuture<Void> onInspected(MirrorStatus promoted, SourceCluster cluster) {
    SwitchStep.Peer peer =
        new SwitchStep.Peer(cluster, forward.settings.source(), promoted.details().id());
    if (target == null
        || !peer.isSourceOf(target)
        || target.details().stage() == SwitchStage.DRAINING) {
      return verify(promoted, peer);
    } else if (target.phase() == Phase.PROMOTED) {
      return Link.refuse(
          Kind.PRECONDITION_FAILED,
          "target: "
              + forward.settings.target()
              + " was promoted later than the source; reverse the other site instead");
    }
    return complete(target);
  }

  private CompletableFuture<Void> complete(MirrorStatus begun) {
    state.enter(State.COMPLETING);
    return SiteSwitch.complete(forward, begun).thenCompose(completed -> state.finish());
  }

  private CompletableFuture<Void> verify(MirrorStatus promoted, SwitchStep.Peer peer) {
    state.enter(State.VERIFYING);
    return requireFormerSource(promoted).thenCompose(verified -> moveAside(promoted, peer));
  }

  private CompletableFuture<Void> moveAside(MirrorStatus promoted, SwitchStep.Peer peer) {
    if (!peer.cluster().recordsRevisions()) {
      return Link.refuse(
          Kind.UPGRADE_REQUIRED, "source: a reversal needs feature level 9 on both clusters");
    }
    state.enter(State.MOVING_ASIDE);
    invariant(
        promoted.phase() == Phase.PROMOTED && promoted.source().equals(forward.settings.target()),
        "%s has not taken over from %s",
        promoted,
        forward.settings.target());
    long id = target == null ? 0 : target.details().id();
    return forward
        .startSourceFeed()
        .thenCompose(start -> forward.guarded(id, List.of(new SwitchStep.Reverse(peer, start))))
        .thenCompose(moved -> state.finish());
  }

  /**
   * A mistyped address must not move an unrelated tree aside. A mirror that has not recorded its
   * source's id is recognized by its feed.
   */
  private CompletableFuture<Void> requireFormerSource(MirrorStatus promoted) {
    SourceCluster recorded = promoted.details().cluster();
    CompletableFuture<Boolean> same =
        recorded != null
            ? backward.identifySource().thenApply(cluster -> cluster.id().equals(recorded.id()))
            : backward
                .readFeed(null)
                .thenApply(
                    page ->
                        page.next().startedMillis()
                            == promoted.progress().position().startedMillis());
    return same.thenCompose(
        matches ->
            matches && promoted.source().equals(forward.settings.target())
                ? Link.done()
                : OperationFailed.future(SwitchChecks.otherSource(promoted)));
  }
}
