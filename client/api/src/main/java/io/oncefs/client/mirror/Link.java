package io.oncefs.client.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.client.session.common.Steps;
import io.oncefs.common.AttemptTimeout;
import io.oncefs.protocol.BeginAndCommit;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorChange;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.mirror.MirrorStatus;
import io.oncefs.protocol.mirror.MirrorStep;
import io.oncefs.protocol.mirror.SourceCluster;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import io.oncefs.runtime.Host;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Connects one session of a mirror to both clusters. Its futures complete on the mirror's loop, on
 * which its methods must be called. After {@link #abandon}, every further call fails, which ends
 * the session's remaining work.
 */
final class Link {
  /** The files that are copied at once. */
  private static final int PARALLEL_MAX = 32;

  /** The approximate size of one change, far below the limit of a request. */
  private static final int CHANGE_BYTES = 1 << 20;

  private static final int STEP_BYTES = 512;

  final MirrorSettings settings;

  /** The timeout for reading the source, which outlasts the session. */
  final AttemptTimeout readTimeout;

  /** Counts the file content that is read from the source, also across sessions. */
  private final AtomicLong copiedBytes;

  /** Fails when the session must end for a reason that its background work has found. */
  final CompletableFuture<Void> broken = new CompletableFuture<>();

  private final Host host;
  private final Clock clock;
  private final EventLoop loop;
  private final ClusterSession source;
  private final ClusterSession target;
  private final long session;
  private @Nullable Failure abandoned;
  private boolean swapped;

  /** When the bytes that were read so far are within the limit on bandwidth. */
  private long paidUntilNanos;

  Link(
      MirrorSettings settings,
      Host host,
      EventLoop loop,
      ClusterSession source,
      ClusterSession target,
      AttemptTimeout readTimeout,
      AtomicLong copiedBytes) {
    this.copiedBytes = copiedBytes;
    this.settings = settings;
    this.readTimeout = readTimeout;
    this.host = host;
    this.clock = host.clock();
    this.loop = loop;
    this.source = source;
    this.target = target;
    this.session = host.entropy().nextLong();
    this.paidUntilNanos = clock.nanos();
  }

  /** Returns a link for the opposite direction. Its errors name the two sites as this one does. */
  Link reversed() {
    Link reversed =
        new Link(settings.reversed(), host, loop, target, source, readTimeout, copiedBytes);
    reversed.swapped = true;
    return reversed;
  }

  long now() {
    return clock.nanos();
  }

  void abandon(Failure cause) {
    if (abandoned == null) {
      abandoned = cause;
    }
  }

  boolean isAbandoned() {
    return abandoned != null;
  }

  <T> CompletableFuture<T> atSource(Function<ClusterSession, CompletableFuture<T>> call) {
    return call(swapped ? "target" : "source", source, call);
  }

  <T> CompletableFuture<T> atTarget(Function<ClusterSession, CompletableFuture<T>> call) {
    return call(swapped ? "source" : "target", target, call);
  }

  private <T> CompletableFuture<T> call(
      String side, ClusterSession cluster, Function<ClusterSession, CompletableFuture<T>> call) {
    if (abandoned != null) {
      return OperationFailed.future(abandoned);
    }
    return call.apply(cluster)
        .whenCompleteAsync((value, thrown) -> {}, loop)
        .exceptionallyCompose(thrown -> {
          Failure failure = OperationFailed.failureOf(thrown);
          return OperationFailed.future(
              Failure.of(failure.kind(), side + ": " + failure.message())
                  .because(failure.reason()));
        });
  }

  <R extends MasterReply> CompletableFuture<R> askSource(MasterRequest request, Class<R> expected) {
    return atSource(cluster -> cluster.askInBackground(request, expected));
  }

  <R extends MasterReply> CompletableFuture<R> askTarget(MasterRequest request, Class<R> expected) {
    return atTarget(cluster -> cluster.askInBackground(request, expected));
  }

  <R extends MasterReply> CompletableFuture<R> step(MirrorStep step, Class<R> expected) {
    return change(List.of(step), expected);
  }

  CompletableFuture<MasterReply.Transaction> beginAndCommit(
      MirrorStep.Begin begin, List<BeginAndCommit.Part> parts) {
    return atTarget(cluster ->
        cluster
            .smallTransactions()
            .beginAndCommit(
                id -> new MirrorChange(id, settings.target(), session, List.of(begin)),
                null,
                parts));
  }

  /** Sends steps that need no session, and that apply only to the mirror with an id. */
  CompletableFuture<MasterReply.Status> guarded(long mirror, List<? extends MirrorStep> steps) {
    return atTarget(cluster ->
        cluster.change(
            id -> new MirrorChange(id, settings.target(), mirror, List.copyOf(steps)),
            MasterReply.Status.class));
  }

  /** Returns the status of the mirror at the target's directory, if there is one. */
  CompletableFuture<Optional<MirrorStatus>> targetStatus() {
    return askTarget(new MasterRequest.ListMirrors(settings.target()), MasterReply.Mirrors.class)
        .thenApply(reply -> reply.mirrors().stream().findFirst());
  }

  /**
   * The same for the source's directory, which is a mirror's too after a promotion or a switchover.
   */
  CompletableFuture<Optional<MirrorStatus>> sourceStatus() {
    return askSource(new MasterRequest.ListMirrors(settings.source()), MasterReply.Mirrors.class)
        .thenApply(reply -> reply.mirrors().stream().findFirst());
  }

  /** Asks the source who it is. */
  CompletableFuture<SourceCluster> identifySource() {
    return askSource(new MasterRequest.Identify(), MasterReply.Identity.class)
        .thenCompose(identity ->
            askSource(new MasterRequest.WhoAmI(), MasterReply.Caller.class)
                .thenApply(caller ->
                    new SourceCluster(
                        identity.cluster(),
                        String.join(",", source.masterAddresses()),
                        caller.featureLevel())));
  }

  /** Makes the source's feed record what a mirror needs, and returns its end. */
  CompletableFuture<FeedPosition> startSourceFeed() {
    return atSource(cluster ->
            cluster.change(
                id ->
                    new MirrorChange(
                        id, settings.source(), 0, List.of(new MirrorStep.RecordDetails())),
                MasterReply.Status.class))
        .thenCompose(enabled -> readFeed(null))
        .thenApply(MasterReply.FeedPage::next);
  }

  /** Reads one event of the source's feed; without a position, none. */
  CompletableFuture<MasterReply.FeedPage> readFeed(@Nullable FeedPosition from) {
    return askSource(
        new MasterRequest.ReadFeed(settings.source(), from, null, 1, 0, true),
        MasterReply.FeedPage.class);
  }

  private <R extends MasterReply> CompletableFuture<R> change(
      List<MirrorStep> steps, Class<R> expected) {
    return atTarget(cluster ->
        cluster.change(id -> new MirrorChange(id, settings.target(), session, steps), expected));
  }

  /** Applies steps at the target, in as few changes as their size allows. */
  CompletableFuture<Void> apply(List<? extends MirrorStep> steps) {
    int count = 0;
    for (long bytes = 0; count < steps.size() && bytes < CHANGE_BYTES; count++) {
      bytes += bytesOf(steps.get(count));
    }
    // A step shares its log entry with its progress, and a removal with the file's replacement.
    if (count < steps.size() && steps.get(count) instanceof MirrorStep.Progress) {
      count++;
    }
    int end =
        count >= 2 && steps.get(count - 2) instanceof MirrorStep.RemoveFile
            ? Math.min(steps.size(), count + 2)
            : count;
    return end == 0
        ? done()
        : change(List.copyOf(steps.subList(0, end)), MasterReply.Status.class)
            .thenCompose(reply -> apply(steps.subList(end, steps.size())));
  }

  private static long bytesOf(MirrorStep step) {
    if (step instanceof MirrorStep.PlaceFile place) {
      return STEP_BYTES + place.path().length() + place.state().bytes();
    } else if (step instanceof MirrorStep.SetNames set) {
      return STEP_BYTES * (1L + set.names().size())
          + set.names().stream().mapToLong(NamedCommit::bytes).sum();
    }
    return step instanceof MirrorStep.PlaceDirectory place
        ? STEP_BYTES + place.path().length() + place.from().length() + place.state().bytes()
        : STEP_BYTES;
  }

  /** Completes when these bytes, which were just read, are within the limit on bandwidth. */
  CompletableFuture<Void> pay(long bytes) {
    copiedBytes.addAndGet(bytes);
    if (settings.bytesPerSecond() == 0) {
      return done();
    }
    long burstNanos = TimeUnit.MILLISECONDS.toNanos(100);
    paidUntilNanos =
        Math.max(paidUntilNanos, now() - burstNanos)
            + (long) (bytes * 1e9 / settings.bytesPerSecond());
    return pause(paidUntilNanos - now());
  }

  CompletableFuture<Void> pause(long nanos) {
    CompletableFuture<Void> elapsed = new CompletableFuture<>();
    loop.after(Math.max(0, nanos), () -> elapsed.complete(null));
    return elapsed;
  }

  /** Waits for work for at most some time, and yields whether it has ended. The work goes on. */
  CompletableFuture<Boolean> within(long nanos, CompletableFuture<?> work) {
    return (work.isDone() ? work : CompletableFuture.anyOf(work, pause(nanos)))
        .thenApply(ended -> work.isDone());
  }

  /** Completes after the work that is queued on the loop. */
  CompletableFuture<Boolean> giveWay() {
    return CompletableFuture.supplyAsync(() -> true, loop);
  }

  /** Runs an operation until it yields false or fails, and lets other work run in between. */
  CompletableFuture<Void> repeat(Supplier<CompletableFuture<Boolean>> operation) {
    return Steps.repeat(
            () -> operation.get().thenCompose(again -> again ? giveWay() : completedFuture(false)))
        .thenRun(() -> {});
  }

  /**
   * Runs an operation on each page. It yields the position of the next page, or nothing after the
   * last.
   */
  <P> CompletableFuture<Void> forEachPage(
      P first, Function<P, CompletableFuture<Optional<P>>> operation) {
    AtomicReference<P> position = new AtomicReference<>(first);
    return repeat(() ->
        operation
            .apply(Objects.requireNonNull(position.get()))
            .thenApply(next -> {
              next.ifPresent(position::set);
              return next.isPresent();
            }));
  }

  /** Runs an operation on each item, in order. */
  <T> CompletableFuture<Void> inOrder(
      Iterator<T> items, Function<T, CompletableFuture<?>> operation) {
    return repeat(() ->
        items.hasNext()
            ? operation.apply(items.next()).thenApply(value -> true)
            : completedFuture(false));
  }

  /** Runs an operation on each item, several at a time. Fails as soon as one of them does. */
  <T> CompletableFuture<Void> inParallel(
      Collection<T> items, Function<T, CompletableFuture<?>> operation) {
    Iterator<T> remaining = List.copyOf(items).iterator();
    CompletableFuture<Void> result = new CompletableFuture<>();
    CompletableFuture<?>[] workers = new CompletableFuture<?>[Math.min(items.size(), PARALLEL_MAX)];
    for (int i = 0; i < workers.length; i++) {
      workers[i] =
          inOrder(remaining, operation)
              .exceptionally(thrown -> {
                result.completeExceptionally(thrown);
                return null;
              });
    }
    var unused = CompletableFuture.allOf(workers).thenRun(() -> result.complete(null));
    return result;
  }

  /** Splits a list into consecutive pages. */
  static <T> Iterator<List<T>> pages(List<T> all, int size) {
    return IntStream.iterate(0, at -> at < all.size(), at -> at + size)
        .mapToObj(at -> all.subList(at, Math.min(all.size(), at + size)))
        .iterator();
  }

  static CompletableFuture<Void> done() {
    return completedFuture(null);
  }

  /** Returns a failure after which the mirror starts again from the target's state. */
  static <T> CompletableFuture<T> retry(String problem) {
    return Steps.fail(Failure.Kind.STALE, problem);
  }
}
