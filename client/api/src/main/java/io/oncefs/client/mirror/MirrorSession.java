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
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.protocol.mirror.SwitchStage;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
  private static final long LEVEL_POLL_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final Link link;
  private final MirrorSettings settings;
  private final long holder;
  private final ActiveFiles active;
  private final SourceSnapshots snapshots;
  private final SourceRoot root;
  private final LockCopy locks;
  private final TransactionNames names;
  private final Completeness completeness;
  private boolean stagingCleared;
  private final Runnable onProgress;
  private final Consumer<String> warn;
  private final Consumer<Failure> onReport;

  /** The keys of the policies that could not be copied. */
  private final Set<String> reportedKeys = new HashSet<>();

  private @Nullable Applied applied;

  /**
   * The reader as it was after the last page that was applied completely.
   *
   * @param inherited whether its listing has copied what needs feature level 9
   */
  record Applied(FeedReader reader, boolean inherited) {}

  /**
   * @param applied what {@link #applied} returned for the previous session
   * @param onProgress runs after each page of the feed
   * @param onReport receives each failure that a heartbeat reports
   */
  MirrorSession(
      Link link,
      long holder,
      @Nullable Applied applied,
      Runnable onProgress,
      Consumer<String> warn,
      Consumer<Failure> onReport) {
    this.applied = applied;
    this.onProgress = onProgress;
    this.warn = warn;
    this.onReport = onReport;
    this.link = link;
    this.settings = link.settings;
    this.holder = holder;
    this.active = new ActiveFiles(link);
    this.snapshots = new SourceSnapshots(link);
    this.root = new SourceRoot(link, snapshots);
    this.locks = new LockCopy(link, warn);
    this.names = new TransactionNames(link, warn);
    this.completeness = new Completeness(active, names);
  }

  /**
   * Returns the reader with which the next session can continue a listing, or null if there is
   * none.
   */
  @Nullable Applied applied() {
    return applied;
  }

  /** Attaches to the mirror, which is created if necessary, and returns its status. */
  CompletableFuture<MirrorStatus> attach() {
    return status()
        .thenCompose(known -> known.isEmpty() ? prepareSource() : checkSource(known.get()))
        .thenCompose(start ->
            describeSource()
                .thenCompose(cluster -> {
                  link.sourceCluster = cluster.orElse(null);
                  return link.step(
                      new MirrorStep.Attach(
                          holder,
                          settings.source(),
                          start,
                          settings.failback(),
                          link.sourceCluster),
                      MasterReply.Status.class);
                }))

        // A new cluster chooses its level with its first change, and a follower may not have known
        // it.
        .thenCompose(attached -> link.inherits() ? completedFuture(true) : requireSameLevels())
        .thenCompose(attached -> status())
        .thenCompose(status ->
            status
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> Link.retry("target: the mirror was moved")));
  }

  private CompletableFuture<Optional<MirrorStatus>> status() {
    return link.targetStatus();
  }

  /** Yields nothing if the target cannot record its source. */
  private CompletableFuture<Optional<SourceCluster>> describeSource() {
    return link.askTarget(new MasterRequest.WhoAmI(), MasterReply.Caller.class)
        .thenCompose(target ->
            target.featureLevel() < FeatureLevel.V9.number()
                ? completedFuture(Optional.empty())
                : link.identifySource().thenApply(Optional::of));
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
        link.repeat(() -> link.inherits() ? copyRules() : watchLevels()),
        link.repeat(() ->
            link.pause(HEARTBEAT_NANOS)
                .thenCompose(paused ->
                    link.apply(
                        List.of(new MirrorStep.Heartbeat(active.lagMillis(), reportProblem()))))
                .thenApply(sent -> true)),
        load(status, feed).thenCompose(loaded -> runRounds(feed)));
  }

  /** Returns the problem for the next heartbeat. A target below feature level 9 takes none. */
  private String reportProblem() {
    Failure failure = active.problem();
    if (failure == null) {
      return link.canPostpone() ? locks.problem() : "";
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

  /**
   * Ends the session when a feature level was raised, so that the next one copies what that allows.
   */
  private CompletableFuture<Boolean> watchLevels() {
    return link.pause(LEVEL_POLL_NANOS).thenCompose(paused -> requireSameLevels());
  }

  private CompletableFuture<Boolean> requireSameLevels() {
    return describeSource()
        .thenCompose(source ->
            source.equals(Optional.ofNullable(link.sourceCluster))
                ? completedFuture(true)
                : Link.retry("a feature level was raised"));
  }

  /** The previous session may have finished its listing while the copy was still incomplete. */
  private FeedReader readerAt(MirrorStep.Progress recorded) {
    FeedCursor cursor = new FeedCursor(recorded.position(), recorded.listing());
    FeedReader before =
        applied != null && applied.inherited() == link.inherits() ? applied.reader() : null;
    return before != null
            && before.cursor().position().equals(cursor.position())
            && (cursor.listing() || !before.cursor().listing())
        ? before.copy()
        : new FeedReader(settings.source(), cursor, settings.pageSize(), true);
  }

  /** The target does not record what an incomplete copy lacks, so that may be anything. */
  private CompletableFuture<Void> load(MirrorStatus status, FeedReader feed) {
    return (status.phase() == MirrorStatus.Phase.COPYING
            ? names.copyAll(settings.failback() || status.details().stage().isReversing())
            : !status.progress().listing() ? Link.done() : names.findArrived())
        .thenCompose(copied -> listAgainIfExposed(feed))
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
          if (!link.inherits()) {
            events.forEach(each -> warnIfEncrypted(each.event()));
          }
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
          return feed.isCaughtUp() && !names.areMissing() ? onCaughtUp(feed, began) : Link.done();
        });
  }

  private CompletableFuture<Void> onPageApplied(
      FeedReader feed, List<Delivery> events, boolean more, long beganNanos) {
    applied = new Applied(feed.copy(), link.inherits());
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

  /** A target below feature level 9 gets no policies, so it cannot report their keys itself. */
  private void warnIfEncrypted(FeedEvent event) {
    FeedEvent.Detail detail = event.detail();
    EntryState state = detail == null ? null : detail.state();
    EntryState.Extras extras = state == null ? null : state.extras();
    FileProperties.Policy policy = extras == null ? null : extras.policy();
    if (policy != null && !policy.key().isEmpty() && reportedKeys.add(policy.key())) {
      warn.accept(
          "the source encrypts "
              + event.path()
              + " with the key "
              + policy.key()
              + ", but the target is below feature level 9; a storage policy there moves the"
              + " copy to its tier without encryption");
    }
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
                : completedFuture(List.<String>of()));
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

  private CompletableFuture<Void> onCaughtUp(FeedReader feed, long nanos) {
    active.onCaughtUp(nanos);
    if (stagingCleared || !completeness.isComplete() || active.hasLate()) {
      return Link.done();
    }
    stagingCleared = true;
    return link.apply(List.of(new MirrorStep.ClearStaging()))
        .thenCompose(cleared -> active.load())
        // A snapshot that was renamed has the path of its copy only now.
        .thenCompose(loaded -> listAgainIfExposed(feed));
  }

  /**
   * The listing exempts the copies of snapshots, and the target refuses a promotion until it ends.
   */
  private CompletableFuture<Void> listAgainIfExposed(FeedReader feed) {
    return snapshots
        .isAnyCopyExposed()
        .thenCompose(exposed -> {
          if (!exposed) {
            return Link.done();
          }
          feed.listAgain();
          return recordProgress(feed);
        });
  }
}
