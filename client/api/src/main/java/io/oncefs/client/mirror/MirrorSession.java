package io.oncefs.client.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.FeedCursor;
import io.oncefs.client.core.FeedReader;
import io.oncefs.client.core.FeedReader.Delivery;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.Steps;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.SwitchStage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a mirror from one attachment until the first failure. It starts from what the target has
 * recorded, so it needs no recovery of its own.
 */
final class MirrorSession {
  private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long RULES_POLL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Link link;
  private final MirrorSettings settings;
  private final long holder;
  private final ActiveFiles active;
  private final SourceSnapshots snapshots;
  private final SourceRoot root;
  private final Ancestors ancestors;
  private final LockCopy locks;
  private final TransactionNames names;
  private final Completeness completeness;
  private boolean stagingCleared;
  private final Runnable onProgress;
  private final Consumer<Failure> onReport;

  /** The reader as it was after the last page that was applied completely. */
  private @Nullable FeedReader applied;

  /**
   * @param applied what {@link #applied} returned for the previous session
   * @param onProgress runs after each page of the feed
   * @param onReport receives each failure that a heartbeat reports
   */
  MirrorSession(
      Link link,
      long holder,
      @Nullable FeedReader applied,
      Runnable onProgress,
      Consumer<String> warn,
      Consumer<Failure> onReport) {
    this.applied = applied;
    this.onProgress = onProgress;
    this.onReport = onReport;
    this.link = link;
    this.settings = link.settings;
    this.holder = holder;
    this.active = new ActiveFiles(link);
    this.ancestors = new Ancestors(link, warn);
    this.snapshots = new SourceSnapshots(link, ancestors);
    this.root = new SourceRoot(link, snapshots, ancestors);
    this.locks = new LockCopy(link);
    this.names = new TransactionNames(link, warn);
    this.completeness = new Completeness(active, names);
  }

  /**
   * Returns the reader with which the next session can continue a listing, or null if there is
   * none.
   */
  @Nullable FeedReader applied() {
    return applied;
  }

  /** Attaches to the mirror, which is created if necessary, and returns its status. */
  CompletableFuture<MirrorStatus> attach() {
    return status()
        .thenCompose(known -> known.isEmpty() ? prepareSource() : checkSource(known.get()))
        .thenCompose(start ->
            link.identifySource()
                .thenCompose(cluster ->
                    link.step(
                        new MirrorStep.Attach(
                            holder, settings.source(), start, settings.failback(), cluster),
                        MasterReply.Status.class)))
        .thenCompose(attached -> status())
        .thenCompose(status ->
            status
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> Link.retry("target: the mirror was moved")));
  }

  private CompletableFuture<Optional<MirrorStatus>> status() {
    return link.targetStatus();
  }

  private CompletableFuture<FeedPosition> prepareSource() {
    return refuseLoop()
        .thenCompose(distinct -> refuseOtherContent())
        .thenCompose(empty -> link.startSourceFeed());
  }

  private CompletableFuture<Void> refuseLoop() {
    if (!settings.arePathsNested()) {
      return Link.done();
    }
    MasterRequest identify = new MasterRequest.Identify();
    return link.askSource(identify, MasterReply.Identity.class)
        .thenCompose(source ->
            link.askTarget(identify, MasterReply.Identity.class)
                .thenCompose(target ->
                    source.cluster().equals(target.cluster())
                        ? OperationFailed.future(
                            Failure.of(
                                Failure.Kind.INVALID_ARGUMENT,
                                "the source and the target are on the same cluster, and one"
                                    + " lies within the other"))
                        : Link.done()));
  }

  /**
   * The target checks this again. Doing it first keeps a refused mirror from leaving a feed on the
   * source.
   */
  private CompletableFuture<Void> refuseOtherContent() {
    return link.askTarget(
            new MasterRequest.ListDirectory(settings.target(), "", 1), MasterReply.Page.class)
        .handle((page, thrown) -> thrown == null && !page.entries().isEmpty())
        .thenCompose(hasContent ->
            hasContent ? status().thenApply(Optional::isEmpty) : completedFuture(false))
        .thenCompose(refused ->
            refused
                ? OperationFailed.future(
                    Failure.of(
                        Failure.Kind.DIRECTORY_NOT_EMPTY,
                        "target: "
                            + settings.target()
                            + " is not empty; a new mirror needs a directory that is missing or"
                            + " empty"))
                : Link.done());
  }

  /** A process that cannot read the source must leave the lease to one that can. */
  private CompletableFuture<FeedPosition> checkSource(MirrorStatus known) {
    FeedPosition position = known.progress().position();
    if (known.phase().compareTo(MirrorStatus.Phase.PROMOTING) >= 0) {
      // The source may be down.
      return Steps.fail(Failure.Kind.FINISHED, "target: " + settings.target() + " was promoted");
    } else if (!known.source().equals(settings.source())
        || known.details().stage() == SwitchStage.DRAINING) {
      return completedFuture(position);
    }
    return link.readFeed(position)
        .thenCompose(page -> SiteSwitch.complete(link, known))
        .thenApply(completed -> position);
  }

  /** Follows the source. The future never succeeds. */
  CompletableFuture<?> follow(MirrorStatus status) {
    FeedReader feed = readerAt(status.progress());
    completeness.resumeAt(status.progress());
    return CompletableFuture.anyOf(
        link.broken,
        link.repeat(this::copyRules),
        link.repeat(() ->
            link.pause(HEARTBEAT_NANOS)
                .thenCompose(paused ->
                    link.apply(
                        List.of(new MirrorStep.Heartbeat(active.lagMillis(), reportProblem()))))
                .thenApply(sent -> true)),
        load(status).thenCompose(loaded -> runRounds(feed)));
  }

  /** Returns the problem for the next heartbeat. */
  private String reportProblem() {
    Failure failure = active.problem();
    if (failure == null) {
      return "";
    }
    onReport.accept(failure);
    return failure.message();
  }

  private CompletableFuture<Void> runRounds(FeedReader feed) {
    return link.repeat(() -> round(feed).thenApply(done -> true));
  }

  /** A bucket may not have been copied yet, so a failure leaves its rules to the next time. */
  private CompletableFuture<Boolean> copyRules() {
    return new BucketRuleCopy(link)
        .run()
        .handle((copied, thrown) -> thrown == null ? null : OperationFailed.failureOf(thrown))
        .thenCompose(tried -> link.pause(RULES_POLL_NANOS))
        .thenApply(paused -> true);
  }

  /** The previous session may have finished its listing while the copy was still incomplete. */
  private FeedReader readerAt(MirrorStep.Progress recorded) {
    FeedCursor cursor = new FeedCursor(recorded.position(), recorded.listing());
    return applied != null
            && applied.cursor().position().equals(cursor.position())
            && (cursor.listing() || !applied.cursor().listing())
        ? applied.copy()
        : new FeedReader(settings.source(), cursor, settings.pageSize(), true);
  }

  /** The target does not record what an incomplete copy lacks, so that may be anything. */
  private CompletableFuture<Void> load(MirrorStatus status) {
    boolean reversed = settings.failback() || status.details().stage().isReversing();
    if (status.phase() == MirrorStatus.Phase.COPYING && !reversed) {
      ancestors.onFirstCopy();
    }
    return (status.phase() == MirrorStatus.Phase.COPYING
            ? names.copyAll(reversed)
            : !status.progress().listing() ? Link.done() : names.findArrived())
        .thenCompose(copied -> snapshots.refresh())
        .thenCompose(listed -> active.load())
        .thenRun(() -> {
          if (status.progress().listing()) {
            active.requireAllWhole();
          }
        })
        // The first event may be one that fails again, and must not hold up the other files.
        .thenCompose(loaded -> active.pollDue());
  }

  /** Applies one page of the feed, and then polls the files that are due. */
  private CompletableFuture<Void> round(FeedReader feed) {
    long began = link.now();
    long dueNanos = names.areMissing() ? began : active.dueNanos(began + HEARTBEAT_NANOS);
    long waitMillis = Math.max(0, TimeUnit.NANOSECONDS.toMillis(dueNanos - began));
    FeedCursor before = feed.cursor();
    return link.askSource(feed.request(waitMillis), MasterReply.FeedPage.class)
        .thenCompose(page -> {
          List<Delivery> events = feed.accept(page);
          CompletableFuture<Void> changes =
              events.isEmpty() && !feed.cursor().equals(before)
                  ? recordProgress(feed)
                  : prepareForArrivals(events).thenCompose(prepared -> apply(events));
          return changes
              .thenCompose(changed -> locks.copyIfDue(page.lockChanges(), feed.isCaughtUp()))
              .thenCompose(copied -> onPageApplied(feed, events, page.more(), began));
        })
        .thenCompose(done -> root.pollIfDue(feed))
        .thenCompose(done -> active.pollDue())
        .thenCompose(
            polled -> completeness.hasChanged(feed.cursor()) ? recordProgress(feed) : Link.done())
        .thenCompose(recorded -> {
          onProgress.run();
          return feed.isCaughtUp() && !names.areMissing() ? onCaughtUp(began) : Link.done();
        });
  }

  private CompletableFuture<Void> onPageApplied(
      FeedReader feed, List<Delivery> events, boolean more, long beganNanos) {
    applied = feed.copy();
    root.onApplied(events);
    if (events.stream().anyMatch(each -> root.isRoot(each.event()))) {
      // A switchover has frozen the source, and waits for the last bytes.
      active.hurry();
    }
    if (more) {
      return Link.done();
    }
    active.onFeedApplied(beganNanos);
    return names.onFeedApplied(beganNanos);
  }

  private CompletableFuture<Void> recordProgress(FeedReader feed) {
    return link.apply(List.of(completeness.progress(feed.cursor())));
  }

  /** Looks up what the events do not say about entries from outside the tree. */
  private CompletableFuture<?> prepareForArrivals(List<Delivery> events) {
    List<FeedEvent> arrivals =
        events.stream()
            .map(Delivery::event)
            .filter(each -> each.kind() == FeedEvent.Kind.MOVE_IN)
            .toList();
    return (arrivals.isEmpty() ? Link.done() : names.findArrived())
        .thenCompose(found ->
            arrivals.stream().anyMatch(each -> each.subject().directory())
                ? snapshots.refresh()
                : Link.done());
  }

  private CompletableFuture<Void> apply(List<Delivery> events) {
    if (events.isEmpty()) {
      return Link.done();
    }
    int count = NamespaceReplay.groupSize(events);
    CompletableFuture<Void> applied;
    if (count > 0) {
      applied =
          new NamespaceReplay(link, active, snapshots, completeness)
              .apply(events.subList(0, count));
    } else {
      CommitGroup group = new CommitGroup(events);
      count = group.events();
      applied =
          new CommitReplay(
                  link, active, group, completeness.progress(events.get(count - 1).cursor()))
              .run();
    }
    List<Delivery> rest = events.subList(count, events.size());
    return applied.thenCompose(done -> apply(rest));
  }

  private CompletableFuture<Void> onCaughtUp(long nanos) {
    active.onCaughtUp(nanos);
    if (stagingCleared || !completeness.isComplete() || active.hasLate()) {
      return Link.done();
    }
    stagingCleared = true;
    return link.apply(List.of(new MirrorStep.ClearStaging())).thenCompose(cleared -> active.load());
  }
}
