package io.oncefs.client.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Failure.Kind;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.common.AttemptTimeout;
import io.oncefs.common.Limits;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStatus.Phase;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.protocol.mirror.SwitchStage;
import io.oncefs.protocol.mirror.SwitchStep;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes the direction of a mirror. It keeps no state: each operation starts from what the two
 * clusters have recorded, so it can be repeated after any failure. See {@link SwitchStage}.
 * Thread-safe.
 */
public final class SiteSwitch implements AutoCloseable {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** A switchover freezes the source only once the lag is this small, to keep the outage short. */
  private static final long LAG_MILLIS_MAX = 10_000;

  private static final String STILL_FROZEN =
      "the source may still be read-only, so repeat or cancel the switchover";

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

  /**
   * Makes the source read-only, waits until the target has everything, promotes the target, and
   * makes the source its mirror. A process must be running the mirror.
   *
   * @param timeoutNanos how long to wait for the mirror, before and after the source is frozen. The
   *     source is then writable again.
   * @param log receives a line for each stage
   */
  public CompletableFuture<Void> switchover(long timeoutNanos, Consumer<String> log) {
    return onLoop(
        () ->
            forward
                .targetStatus()
                .thenCompose(
                    target ->
                        forward
                            .sourceStatus()
                            .thenCompose(
                                source ->
                                    forward
                                        .identifySource()
                                        .thenCompose(
                                            cluster ->
                                                backward
                                                    .identifySource()
                                                    .thenCompose(
                                                        own -> {
                                                          Failure refusal =
                                                              refusalToSwitch(
                                                                  target.orElse(null), cluster);
                                                          return refusal != null
                                                              ? OperationFailed.future(refusal)
                                                              : switchover(
                                                                  source.orElse(null),
                                                                  target.orElseThrow(),
                                                                  new SwitchStep.Peer(
                                                                      own,
                                                                      forward.settings.target(),
                                                                      target
                                                                          .orElseThrow()
                                                                          .details()
                                                                          .id()),
                                                                  timeoutNanos,
                                                                  log);
                                                        })))));
  }

  private @Nullable Failure refusalToSwitch(@Nullable MirrorStatus target, SourceCluster source) {
    SourceCluster recorded = target == null ? null : target.details().cluster();
    if (target == null || target.details().stage().isSource()) {
      return Failure.of(
          Kind.NOT_FOUND,
          "target: "
              + forward.settings.target()
              + " is not the directory of a mirror; see `oncefs mirror status`");
    } else if (recorded == null || !recorded.recordsRevisions()) {
      return Failure.of(
          Kind.UPGRADE_REQUIRED,
          "a switchover needs feature level 9 on both clusters, and a mirror process of version"
              + " 0.3.0 or later");
    } else if (!recorded.id().equals(source.id())
        || !target.source().equals(forward.settings.source())) {
      return otherSource(target);
    }
    return null;
  }

  private static Failure otherSource(MirrorStatus mirror) {
    SourceCluster cluster = mirror.details().cluster();
    return Failure.of(
        Kind.INVALID_ARGUMENT,
        mirror.path()
            + " is a copy of "
            + mirror.source()
            + " on "
            + (cluster == null
                ? "another cluster, or on one whose feed has changed"
                : cluster.masters())
            + ", not of the directory that was named");
  }

  private CompletableFuture<Void> switchover(
      @Nullable MirrorStatus source,
      MirrorStatus target,
      SwitchStep.Peer peer,
      long timeoutNanos,
      Consumer<String> log) {
    long mirror = target.details().id();
    boolean begun = source != null && peer.isSourceOf(source);
    if (source != null && begun && source.details().stage() == SwitchStage.HANDED_OVER) {
      return takeOver(source, timeoutNanos, log);
    } else if (target.phase().compareTo(Phase.PROMOTING) >= 0) {
      return begun && target.details().stage() == SwitchStage.TOOK_OVER
          ? Link.done()
          : promotedMeanwhile(target);
    } else if (target.skippedEntries() > 0) {
      return Link.refuse(
          Kind.PRECONDITION_FAILED,
          "the mirror has left out entries, which a switchover would lose; see `oncefs mirror"
              + " verify`, and use `promote` and `reverse` instead");
    }
    long before = source == null ? 0 : source.details().id();
    return (begun
            ? Link.done()
            : await(timeoutNanos, () -> mirror(mirror).thenApply(SiteSwitch::obstacleToFreezing)))
        .thenCompose(ready -> freeze(before, peer, timeoutNanos))
        .thenCompose(
            frozen -> {
              log.accept("the source is read-only; waiting for the mirror to copy the rest");
              return handOver(frozen, timeoutNanos);
            })
        .thenCompose(handed -> takeOver(handed, timeoutNanos, log));
  }

  /** Reads the target's status, which must still be that of the same mirror. */
  private CompletableFuture<MirrorStatus> mirror(long id) {
    return forward
        .targetStatus()
        .thenCompose(
            status ->
                status.isPresent() && status.get().details().id() == id
                    ? completedFuture(status.get())
                    : Link.retry(
                        "target: another command has switched "
                            + forward.settings.target()
                            + " meanwhile"));
  }

  private static String obstacleToFreezing(MirrorStatus target) {
    if (target.activity() != MirrorStatus.Activity.FOLLOWING) {
      return describe(target);
    } else if (target.details().stage() != SwitchStage.NONE) {
      return "the mirror is still sorting out the diverged data of its reversal";
    }
    long lagMillis = target.heartbeatMillis() + target.silentMillis() - target.currentMillis();
    return lagMillis <= LAG_MILLIS_MAX ? "" : "the mirror is " + lagMillis / 1_000 + " s behind";
  }

  private static String describe(MirrorStatus target) {
    return "the mirror is "
        + target.activity().name().toLowerCase(Locale.ROOT)
        + (target.problem().isEmpty() ? "" : ": " + target.problem());
  }

  /** A prepared transaction or an unfinished snapshot delays it. */
  private CompletableFuture<MirrorStatus> freeze(
      long before, SwitchStep.Peer peer, long timeoutNanos) {
    return retrying(
            timeoutNanos, () -> backward.guarded(before, List.of(new SwitchStep.Freeze(peer))))
        .thenCompose(frozen -> forward.sourceStatus())
        .thenCompose(
            status ->
                status.isPresent()
                        && peer.isSourceOf(status.get())
                        && status.get().details().stage() == SwitchStage.DRAINING
                    ? completedFuture(status.get())
                    : Link.retry(
                        "source: another command has switched "
                            + forward.settings.source()
                            + " meanwhile"));
  }

  private CompletableFuture<MirrorStatus> handOver(MirrorStatus frozen, long timeoutNanos) {
    long id = frozen.details().id();
    return await(timeoutNanos, () -> obstacleToHandOver(frozen.details().sourceMirror()))
        .exceptionallyCompose(thrown -> thawAfter(id, OperationFailed.failureOf(thrown)))
        .thenCompose(
            drained ->
                new BucketRuleCopy(forward)
                    .run()
                    .thenCompose(copied -> adopt(id))
                    .thenCompose(adopted -> backward.startSourceFeed())
                    .thenCompose(
                        start -> backward.guarded(id, List.of(new SwitchStep.HandOver(start))))
                    .exceptionallyCompose(
                        thrown -> withAdvice(OperationFailed.failureOf(thrown), STILL_FROZEN)))
        .thenApply(handed -> frozen);
  }

  private static <T> CompletableFuture<T> withAdvice(Failure cause, String advice) {
    return Link.refuse(cause.kind(), cause.message() + "; " + advice);
  }

  /** A precondition fails only if the target was promoted. The source must then stay read-only. */
  private CompletableFuture<Void> thawAfter(long id, Failure cause) {
    if (cause.kind() == Kind.PRECONDITION_FAILED) {
      return OperationFailed.future(cause);
    }
    return backward
        .guarded(id, List.of(new SwitchStep.Thaw()))
        .handle((thawed, thrown) -> thrown == null)
        .thenCompose(
            thawed ->
                withAdvice(
                    cause,
                    thawed
                        ? "the switchover is cancelled, and the source is writable again"
                        : STILL_FROZEN));
  }

  private static <T> CompletableFuture<T> promotedMeanwhile(MirrorStatus target) {
    return Link.refuse(
        Kind.PRECONDITION_FAILED,
        "target: "
            + target.path()
            + " was promoted without a switchover; run `oncefs mirror reverse` on the old source");
  }

  /**
   * The target's position and its active copies are read in this order, because an event activates
   * its file before the position passes it.
   */
  private CompletableFuture<String> obstacleToHandOver(long mirror) {
    return forward
        .readFeed(null)
        .thenCompose(
            end ->
                mirror(mirror)
                    .thenCompose(
                        target -> {
                          if (target.phase().compareTo(Phase.PROMOTING) >= 0) {
                            return promotedMeanwhile(target);
                          } else if (!target.isComplete()
                              || !target.progress().position().equals(end.next())
                              || target.skippedEntries() > 0) {
                            return completedFuture(
                                describe(target) + ", and lacks changes of the source");
                          }
                          return forward
                              .askTarget(
                                  new MasterRequest.ListCopies(target.path(), List.of(), 0),
                                  MasterReply.Copies.class)
                              .thenApply(
                                  active ->
                                      active.copies().isEmpty()
                                          ? ""
                                          : describe(target) + ", and lacks bytes of the source");
                        }));
  }

  /** Tells the frozen source which of the target's files each of its own is equal to. */
  private CompletableFuture<Void> adopt(long id) {
    long[] after = {0};
    return forward.repeat(
        () ->
            forward
                .askTarget(
                    new MasterRequest.ListCopies(
                        forward.settings.target(), List.of(), after[0], true),
                    MasterReply.Copies.class)
                .thenCompose(
                    page -> {
                      page.copies().forEach(each -> after[0] = each.source().value());
                      List<SwitchStep.Adopt> steps =
                          page.copies().stream()
                              .filter(each -> !each.removed())
                              .map(
                                  each ->
                                      new SwitchStep.Adopt(
                                          /* file= */ each.source(),
                                          /* source= */ each.file().file(),
                                          each.state().ownTruncations(),
                                          each.state().ownLastChunk()))
                              .toList();
                      return backward
                          .guarded(id, steps)
                          .thenApply(adopted -> page.copies().size() == Limits.PAGE_MAX);
                    }));
  }

  private CompletableFuture<Void> takeOver(
      MirrorStatus source, long timeoutNanos, Consumer<String> log) {
    return retrying(
            timeoutNanos,
            () ->
                forward.guarded(
                    source.details().sourceMirror(), List.of(new MirrorStep.Promote(false))))
        .thenCompose(
            promoted -> {
              log.accept("the target has everything, and is writable");
              return backward.targetStatus();
            })
        .thenCompose(status -> status.isEmpty() ? Link.done() : complete(backward, status.get()));
  }

  /**
   * Makes the source writable again, unless the target may have been promoted.
   *
   * @param force whether to do so without asking the target, because that site is lost
   */
  public CompletableFuture<Void> cancel(boolean force) {
    return onLoop(
        () ->
            forward
                .askSource(
                    new MasterRequest.Stat(forward.settings.source()), MasterReply.Status.class)
                .thenCompose(exists -> forward.sourceStatus())
                .thenCompose(
                    status -> {
                      if (status.isEmpty() || status.get().phase() == Phase.PROMOTED) {
                        return Link.done();
                      }
                      MirrorStatus.Details details = status.get().details();
                      if (details.stage() != SwitchStage.DRAINING) {
                        return Link.refuse(
                            Kind.PRECONDITION_FAILED,
                            details.stage() == SwitchStage.HANDED_OVER
                                ? "the switchover can no longer be cancelled; repeat it to complete"
                                    + " it, and then switch back"
                                : "source: "
                                    + status.get().path()
                                    + " is a mirror, and is not in a switchover");
                      }
                      return (force
                              ? Link.done()
                              : mirror(details.sourceMirror())
                                  .thenCompose(
                                      target ->
                                          target.phase().compareTo(Phase.PROMOTING) >= 0
                                              ? promotedMeanwhile(target)
                                              : Link.done()))
                          .thenCompose(
                              unpromoted ->
                                  backward.guarded(details.id(), List.of(new SwitchStep.Thaw())))
                          .thenRun(() -> {});
                    }));
  }

  /** Fails if the target's mirror has recorded another source. */
  public CompletableFuture<Void> requireSource(MirrorStatus target) {
    SourceCluster recorded = target.details().cluster();
    return onLoop(
        () ->
            forward
                .identifySource()
                .thenCompose(
                    source ->
                        target.source().equals(forward.settings.source())
                                && (recorded == null || recorded.id().equals(source.id()))
                            ? Link.done()
                            : OperationFailed.future(otherSource(target))));
  }

  /**
   * Makes the target, which was the source before a failover, a new mirror of the promoted source.
   * A process must then run it.
   */
  public CompletableFuture<Void> reverse() {
    return onLoop(
        () ->
            forward
                .targetStatus()
                .thenCompose(
                    target ->
                        forward
                            .sourceStatus()
                            .thenCompose(
                                source -> {
                                  if (source.isEmpty() || source.get().phase() != Phase.PROMOTED) {
                                    return Link.refuse(
                                        Kind.PRECONDITION_FAILED,
                                        "source: "
                                            + forward.settings.source()
                                            + " is not a promoted mirror; run this command on the"
                                            + " old source, and name the promoted site with"
                                            + " --from");
                                  }
                                  MirrorStatus promoted = source.get();
                                  return forward
                                      .identifySource()
                                      .thenCompose(
                                          cluster ->
                                              reverse(
                                                  target.orElse(null),
                                                  promoted,
                                                  new SwitchStep.Peer(
                                                      cluster,
                                                      forward.settings.source(),
                                                      promoted.details().id())));
                                })));
  }

  private CompletableFuture<Void> reverse(
      @Nullable MirrorStatus target, MirrorStatus promoted, SwitchStep.Peer peer) {
    if (target != null
        && peer.isSourceOf(target)
        && target.details().stage() != SwitchStage.DRAINING) {
      return target.phase() == Phase.PROMOTED
          ? Link.refuse(
              Kind.PRECONDITION_FAILED,
              "target: "
                  + forward.settings.target()
                  + " was promoted later than the source; reverse the"
                  + " other site instead")
          : complete(forward, target);
    }
    return requireFormerSource(promoted)
        .thenCompose(
            checked ->
                !peer.cluster().recordsRevisions()
                    ? Link.refuse(
                        Kind.UPGRADE_REQUIRED,
                        "source: a reversal needs feature level 9 on" + " both clusters")
                    : forward
                        .startSourceFeed()
                        .thenCompose(
                            start ->
                                forward.guarded(
                                    target == null ? 0 : target.details().id(),
                                    List.of(new SwitchStep.Reverse(peer, start))))
                        .thenRun(() -> {}));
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
                : OperationFailed.future(otherSource(promoted)));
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
            .thenCompose(
                source ->
                    source.isPresent()
                            && source.get().phase() == Phase.PROMOTED
                            && source.get().details().id() == details.sourceMirror()
                        ? follow(link, details.id())
                        : Link.done());
  }

  /** The switchover and the mirror's process may both take this step. */
  private static CompletableFuture<Void> follow(Link link, long id) {
    return link.guarded(id, List.of(new SwitchStep.Follow()))
        .thenRun(() -> {})
        .exceptionallyCompose(
            thrown ->
                OperationFailed.failureOf(thrown).kind() == Kind.STALE
                    ? Link.done()
                    : CompletableFuture.failedFuture(thrown));
  }

  /**
   * Yields whether the source is now a mirror of the target, or is becoming one, while the target
   * follows no other site.
   */
  public CompletableFuture<Boolean> isReversed() {
    return onLoop(
        () ->
            forward
                .targetStatus()
                .thenCompose(
                    target ->
                        target.isPresent()
                                && target.get().phase() != Phase.PROMOTED
                                && !target.get().details().stage().isSource()
                            ? completedFuture(false)
                            : forward
                                .sourceStatus()
                                .thenCompose(
                                    source -> {
                                      SourceCluster recorded =
                                          source.map(each -> each.details().cluster()).orElse(null);
                                      return recorded == null
                                              || source.get().phase() == Phase.PROMOTED
                                              || !source
                                                  .get()
                                                  .source()
                                                  .equals(forward.settings.target())
                                          ? completedFuture(false)
                                          : backward
                                              .identifySource()
                                              .thenApply(
                                                  cluster -> cluster.id().equals(recorded.id()));
                                    })));
  }

  /** Repeats a step for as long as a precondition does not hold. */
  private CompletableFuture<Void> retrying(
      long timeoutNanos, Supplier<CompletableFuture<MasterReply.Status>> step) {
    return await(
        timeoutNanos,
        () ->
            step.get()
                .thenApply(done -> "")
                .exceptionallyCompose(
                    thrown -> {
                      Failure failure = OperationFailed.failureOf(thrown);
                      return failure.kind() == Kind.PRECONDITION_FAILED
                          ? completedFuture(failure.message())
                          : OperationFailed.future(failure);
                    }));
  }

  /** Polls until the obstacle is the empty text, and otherwise fails with the last one. */
  private CompletableFuture<Void> await(
      long timeoutNanos, Supplier<CompletableFuture<String>> obstacle) {
    long began = forward.now();
    return forward.repeat(
        () ->
            obstacle
                .get()
                .thenCompose(
                    problem ->
                        problem.isEmpty()
                            ? completedFuture(false)
                            : forward.now() - began >= timeoutNanos
                                ? Link.refuse(Kind.UNAVAILABLE, "timed out: " + problem)
                                : forward
                                    .pause(
                                        Math.max(
                                            POLL_NANOS,
                                            Math.min(
                                                20 * POLL_NANOS, (forward.now() - began) / 10)))
                                    .thenApply(paused -> true)));
  }

  /** Stops its operations. It leaves the clusters' sessions open. */
  @Override
  public void close() {
    loop.close();
  }
}
