package io.oncefs.client.mirror;

import static io.oncefs.client.mirror.SwitchEffect.Site.SOURCE;
import static io.oncefs.client.mirror.SwitchEffect.Site.TARGET;
import static io.oncefs.client.mirror.SwitchState.done;
import static io.oncefs.client.mirror.SwitchState.failed;
import static io.oncefs.common.Checks.invariant;
import static java.util.Objects.requireNonNull;

import io.oncefs.client.core.Failure.Kind;
import io.oncefs.client.mirror.SwitchState.Then;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.protocol.mirror.SwitchStep;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The states that make the target, which was the source before a failover, a mirror of the promoted
 * site. They move a tree aside only if the other site is a promoted copy of that same tree.
 *
 * <pre>
 * State        Event                                             Next state
 * inspecting   the reversal has not begun                        Verifying
 *              an earlier command has begun it                   its last step, and then done
 * Verifying    the site is the promoted mirror's former source   MovingAside
 * MovingAside  the promoted site's feed has started              the move, and then done
 * </pre>
 */
final class SiteReversal {
  private SiteReversal() {}

  static SwitchState start(MirrorSettings settings) {
    return new SwitchChecks.Inspecting((target, source) -> onInspected(settings, target, source));
  }

  private static SwitchState onInspected(
      MirrorSettings settings, @Nullable MirrorStatus target, @Nullable MirrorStatus source) {
    if (source == null || source.phase() != Phase.PROMOTED) {
      return failed(
          Kind.PRECONDITION_FAILED,
          "source: "
              + settings.source()
              + " is not a promoted mirror; run this command on the old source, and name the"
              + " promoted site with --from");
    }
    return new SwitchChecks.Identifying(
        SOURCE, cluster -> onIdentified(settings, target, source, cluster));
  }

  private static SwitchState onIdentified(
      MirrorSettings settings,
      @Nullable MirrorStatus target,
      MirrorStatus promoted,
      SourceCluster cluster) {
    SwitchStep.Peer peer = new SwitchStep.Peer(cluster, settings.source(), promoted.details().id());
    if (target == null
        || !peer.isSourceOf(target)
        || target.details().stage() == SwitchStage.DRAINING) {
      return new Verifying(settings, promoted, peer, target == null ? 0 : target.details().id());
    } else if (target.phase() == Phase.PROMOTED) {
      return failed(
          Kind.PRECONDITION_FAILED,
          "target: "
              + settings.target()
              + " was promoted later than the source; reverse the other site instead");
    }
    return new Then(new SwitchEffect.Complete(TARGET, target), done());
  }

  /**
   * A mistyped address must not move an unrelated tree aside. A mirror that has not recorded its
   * source's id is recognized by its feed.
   *
   * @param mirror the id of the target's mirror; 0 if it has never been frozen or a mirror
   */
  private record Verifying(
      MirrorSettings settings, MirrorStatus promoted, SwitchStep.Peer peer, long mirror)
      implements SwitchState {
    @Override
    public SwitchEffect effect() {
      return promoted.details().cluster() != null
          ? new SwitchEffect.Identify(TARGET)
          : new SwitchEffect.ReadFeedEnd(TARGET);
    }

    @Override
    public SwitchState onIdentified(SourceCluster cluster, long nowNanos) {
      return onCompared(cluster.id().equals(requireNonNull(promoted.details().cluster()).id()));
    }

    @Override
    public SwitchState onFeedEnd(MasterReply.FeedPage end) {
      return onCompared(
          end.next().startedMillis() == promoted.progress().position().startedMillis());
    }

    private SwitchState onCompared(boolean sameSite) {
      if (!sameSite || !promoted.source().equals(settings.target())) {
        return failed(SwitchChecks.otherSource(promoted));
      }
      invariant(promoted.phase() == Phase.PROMOTED, "%s has not taken over", promoted);
      return new MovingAside(peer, mirror);
    }
  }

  private record MovingAside(SwitchStep.Peer peer, long mirror) implements SwitchState {
    @Override
    public SwitchEffect effect() {
      return new SwitchEffect.StartFeed(SOURCE);
    }

    @Override
    public SwitchState onFeedStarted(FeedPosition start) {
      return new Then(
          new SwitchEffect.Apply(TARGET, mirror, List.of(new SwitchStep.Reverse(peer, start))),
          done());
    }
  }
}
