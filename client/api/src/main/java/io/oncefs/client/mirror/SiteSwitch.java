package io.oncefs.client.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure.Kind;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.Steps;
import io.oncefs.common.AttemptTimeout;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.protocol.mirror.SwitchStep;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes the direction of a mirror. It keeps no state: each operation starts from what the two
 * clusters have recorded, so it can be repeated after any failure. It carries out the effects of
 * each operation's {@link SwitchState}s. Thread-safe.
 */
public final class SiteSwitch implements AutoCloseable {
  private static final int LOCKS_PER_CHANGE = 100;

  private final EventLoop loop;

  /** Connects the clusters in the direction of the settings. */
  private final Link forward;

  private final Link backward;

  /** Creates a switch for the mirror that the settings describe. */
  public SiteSwitch(
      MirrorSettings settings, Host host, ClusterSession source, ClusterSession target) {
    this.loop = host.newLoop("oncefs-switch");
    this.forward =
        new Link(settings, host, loop, source, target, new AttemptTimeout(), new AtomicLong());
    this.backward = forward.reversed();
  }

  private <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> operation) {
    return Link.done().thenComposeAsync(started -> operation.get(), loop);
  }

  private CompletableFuture<Void> run(SwitchState first, Consumer<String> log) {
    return onLoop(() ->
            Steps.iterate(first, SwitchState.Ended.class::isInstance, state -> step(state, log)))
        .thenCompose(ended ->
            ended.effect() instanceof SwitchEffect.Failed failed
                ? OperationFailed.future(failed.failure())
                : Link.done());
  }

  private CompletableFuture<SwitchState> step(SwitchState state, Consumer<String> log) {
    return perform(state, log)
        .exceptionally(thrown -> state.onFailure(OperationFailed.failureOf(thrown), forward.now()));
  }

  private CompletableFuture<SwitchState> perform(SwitchState state, Consumer<String> log) {
    SwitchEffect effect = state.effect();
    if (effect instanceof SwitchEffect.ReadStatus read) {
      return from(read.site())
          .sourceStatus()
          .thenApply(status -> state.onStatus(status.orElse(null), forward.now()));
    } else if (effect instanceof SwitchEffect.Identify identify) {
      return from(identify.site())
          .identifySource()
          .thenApply(cluster -> state.onIdentified(cluster, forward.now()));
    } else if (effect instanceof SwitchEffect.ReadFeedEnd read) {
      return from(read.site()).readFeed(null).thenApply(state::onFeedEnd);
    } else if (effect instanceof SwitchEffect.StartFeed start) {
      return from(start.site()).startSourceFeed().thenApply(state::onFeedStarted);
    } else if (effect instanceof SwitchEffect.ListCopies list) {
      return forward
          .askTarget(list.request(), MasterReply.Copies.class)
          .thenApply(page -> state.onCopies(page, forward.now()));
    }
    return performWithoutResult(effect, log).thenApply(done -> state.onDone(forward.now()));
  }

  private CompletableFuture<?> performWithoutResult(SwitchEffect effect, Consumer<String> log) {
    if (effect instanceof SwitchEffect.FindSource) {
      return forward.askSource(
          new MasterRequest.Stat(forward.settings.source()), MasterReply.Status.class);
    } else if (effect instanceof SwitchEffect.Apply apply) {
      return into(apply.site()).guarded(apply.mirror(), apply.steps());
    } else if (effect instanceof SwitchEffect.CopyLocks copy) {
      return new LockCopy(forward)
          .differences()
          .thenCompose(steps ->
              forward.inOrder(
                  Link.pages(steps, LOCKS_PER_CHANGE),
                  page -> forward.guarded(copy.mirror(), page)));
    } else if (effect instanceof SwitchEffect.CopyBucketRules) {
      return new BucketRuleCopy(forward).run();
    } else if (effect instanceof SwitchEffect.Complete complete) {
      return complete(into(complete.site()), complete.mirror());
    } else if (effect instanceof SwitchEffect.Pause pause) {
      return forward.pause(pause.nanos()).thenCompose(paused -> forward.giveWay());
    }
    log.accept(((SwitchEffect.Report) effect).line());
    return Link.done();
  }

  /** Returns the link whose source is this site. */
  private Link from(SwitchEffect.Site site) {
    return site == SwitchEffect.Site.SOURCE ? forward : backward;
  }

  /** Returns the link whose target is this site. */
  private Link into(SwitchEffect.Site site) {
    return site == SwitchEffect.Site.TARGET ? forward : backward;
  }

  /**
   * Makes the source read-only, waits until the target has everything, promotes the target, and
   * makes the source its mirror. A process must be running the mirror.
   *
   * @param timeoutNanos how long to wait for the mirror, before and after the source is frozen. The
   *     source is then writable again.
   * @param log receives a line for each stage, and every few seconds what it is waiting for
   */
  public CompletableFuture<Void> switchover(long timeoutNanos, Consumer<String> log) {
    return run(Switchover.start(forward.settings, timeoutNanos), log);
  }

  /**
   * Makes the source writable again, unless the target may have been promoted.
   *
   * @param force whether to do so without asking the target, because that site is lost
   */
  public CompletableFuture<Void> cancel(boolean force) {
    return run(SwitchCancellation.start(forward.settings, force), line -> {});
  }

  /** Fails if the target's mirror has recorded another source. */
  public CompletableFuture<Void> requireSource(MirrorStatus target) {
    SourceCluster recorded = target.details().cluster();
    return onLoop(() ->
        forward
            .identifySource()
            .thenCompose(source ->
                target.source().equals(forward.settings.source())
                        && (recorded == null || recorded.id().equals(source.id()))
                    ? Link.done()
                    : OperationFailed.future(SwitchChecks.otherSource(target))));
  }

  /**
   * Makes the target, which was the source before a failover, a new mirror of the promoted source.
   * A process must then run it.
   */
  public CompletableFuture<Void> reverse() {
    return run(SiteReversal.start(forward.settings), line -> {});
  }

  /**
   * Takes the last step of a switch whose command was interrupted, if the link's target still needs
   * it.
   */
  static CompletableFuture<Void> complete(Link link, MirrorStatus target) {
    MirrorStatus.Details details = target.details();
    if (details.stage() == SwitchStage.MOVING_ASIDE) {
      SwitchStep.Peer peer =
          new SwitchStep.Peer(
              Objects.requireNonNull(details.cluster()), target.source(), details.sourceMirror());
      return link.guarded(
              details.id(), List.of(new SwitchStep.Reverse(peer, target.progress().position())))
          .thenRun(() -> {});
    }
    return details.stage() != SwitchStage.HANDED_OVER
        ? Link.done()
        : link.sourceStatus()
            .thenCompose(source ->
                source.isPresent()
                        && source.get().phase() == Phase.PROMOTED
                        && source.get().details().id() == details.sourceMirror()
                    ? follow(link, details.id())
                    : Link.done());
  }

  /** The switchover and the mirror's process may both take this step. */
  private static CompletableFuture<Void> follow(Link link, long id) {
    return Steps.unless(Set.of(Kind.STALE), link.guarded(id, List.of(new SwitchStep.Follow())))
        .thenRun(() -> {});
  }

  /**
   * Yields whether the source is now a mirror of the target, or is becoming one, while the target
   * follows no other site.
   */
  public CompletableFuture<Boolean> isReversed() {
    return onLoop(
        () -> forward.targetStatus().thenCompose(target -> isReversed(target.orElse(null))));
  }

  private CompletableFuture<Boolean> isReversed(@Nullable MirrorStatus target) {
    if (target != null
        && target.phase() != Phase.PROMOTED
        && !target.details().stage().isSource()) {
      return completedFuture(false);
    }
    return forward
        .sourceStatus()
        .thenCompose(
            source -> source.isEmpty() ? completedFuture(false) : followsTarget(source.get()));
  }

  private CompletableFuture<Boolean> followsTarget(MirrorStatus source) {
    SourceCluster recorded = source.details().cluster();
    if (recorded == null
        || source.phase() == Phase.PROMOTED
        || !source.source().equals(forward.settings.target())) {
      return completedFuture(false);
    }
    return backward.identifySource().thenApply(cluster -> cluster.id().equals(recorded.id()));
  }

  /** Stops its operations. It leaves the clusters' sessions open. */
  @Override
  public void close() {
    loop.close();
  }
}
