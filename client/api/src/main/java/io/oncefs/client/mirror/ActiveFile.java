package io.oncefs.client.mirror;

import io.oncefs.client.core.Failure;
import io.oncefs.client.core.Reason;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.FileLayout;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.mirror.MirrorStep;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls a source file that may still grow, and knows how current its copy is. Its polls run one at
 * a time, and may outlast a round of the session.
 */
final class ActiveFile {
  static final long UNKNOWN = Long.MIN_VALUE;

  private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A file is polled after this fraction of the time for which it has been idle. */
  private static final int IDLE_SHARE = 8;

  final FileCopy copy;
  private final Link link;

  /** The copy has everything that the source had at this time. */
  private long currentNanos;

  /** The oldest measured length that the copy has yet to reach; null if there is none. */
  private @Nullable Measurement pending;

  private long grewNanos;

  /** The copy is whole once it is current as of this time. */
  private long wholeNanos = UNKNOWN;

  private long dueNanos;
  private boolean gone;
  private MirrorStep.@Nullable Settle settle;

  /** Its last poll, or other work on its copy. */
  private CompletableFuture<Void> work = Link.done();

  /** Whether an event has named it since the last poll began, so that it may have grown. */
  private boolean named;

  /** Why the last work has failed; null if it has not. */
  private @Nullable Failure problem;

  /** Whether it is {@linkplain MirrorStep.Postpone postponed}. */
  boolean late;

  /** Whether it is postponed, and readers cannot see it. */
  boolean held;

  /** A length that the source had at some instant between two times. */
  private record Measurement(Prefix prefix, long beganNanos, long endedNanos) {}

  ActiveFile(Link link, FileCopy copy, long currentNanos) {
    this.link = link;
    this.copy = copy;
    this.currentNanos = currentNanos;
    this.grewNanos = link.now();
    this.dueNanos = grewNanos;
  }

  long currentNanos() {
    return currentNanos;
  }

  long dueNanos() {
    return dueNanos;
  }

  /** Notes that the source may have parts of transactions for which no event will come. */
  void requireWhole() {
    wholeNanos = link.now();
    dueNanos = wholeNanos;
  }

  /** Returns whether the copy has everything that the source had at {@link #requireWhole}. */
  boolean isWhole() {
    return currentNanos >= wholeNanos;
  }

  boolean isBusy() {
    return !work.isDone();
  }

  @Nullable Failure problem() {
    return problem;
  }

  /** Notes an event about the file, which no earlier poll may settle. */
  void onEvent() {
    named = true;
    settle = null;
  }

  /** Makes the next poll due now. */
  void hurry() {
    dueNanos = link.now();
  }

  /** Returns whether the source has left the trash, so that it can never be read again. */
  boolean isGone() {
    return gone;
  }

  /** Returns the step that settles the copy, if the last poll has found it complete. */
  MirrorStep.@Nullable Settle settle() {
    return isBusy() ? null : settle;
  }

  /**
   * Tells it that every event from before this time is applied. So no commit that was seen earlier
   * is outstanding.
   */
  void onFeedApplied(long nanos) {
    if (pending != null && pending.endedNanos() <= nanos) {
      copy.core.release(pending.prefix());
    }
  }

  /**
   * Copies what the source has, up to about {@code bytesMax}, after its earlier work. If the target
   * can postpone files, a failure only sets the {@link #problem}.
   */
  CompletableFuture<Void> poll(long bytesMax) {
    return afterWork(() -> pollNow(bytesMax));
  }

  private CompletableFuture<Void> afterWork(Supplier<CompletableFuture<Void>> next) {
    work =
        work.thenCompose(done ->
            next.get().thenRun(() -> problem = null).exceptionallyCompose(this::noteFailure));
    var unused =
        work.exceptionally(thrown -> {
          link.broken.completeExceptionally(thrown);
          return null;
        });
    return work;
  }

  private CompletableFuture<Void> noteFailure(Throwable thrown) {
    Failure failure = OperationFailed.failureOf(thrown);
    return link.askSource(new MasterRequest.StatFile(copy.source), MasterReply.Status.class)
        .handle((reply, unknown) -> {
          dueNanos = link.now() + (problem == null ? PAUSE_NANOS_MIN : RETRY_NANOS);
          String message =
              "cannot copy "
                  + (unknown == null ? reply.status().path() : copy.source)
                  + ": "
                  + failure.message();
          problem = Failure.of(Failure.Kind.STALE, message).because(Reason.Plain.FILE_NOT_COPIED);
          return true;
        })
        .thenRun(() -> {});
  }

  private CompletableFuture<Void> pollNow(long bytesMax) {
    named = false;
    long began = link.now();
    settle = null;
    return unlessGone(
        link.atSource(cluster -> cluster.measure(copy.source, Long.MAX_VALUE))
            .thenCompose(
                measured -> copyMeasured(measured.length(), measured.layout(), began, bytesMax)));
  }

  private CompletableFuture<Void> copyMeasured(
      long length, FileLayout layout, long beganNanos, long bytesMax) {
    long before = copy.core.length();
    Prefix goal = new Prefix(length, layout.truncations().count());
    Measurement measurement = new Measurement(goal, beganNanos, link.now());
    return copy.copy(goal, bytesMax)
        .thenRun(() -> scheduleNextPoll(measurement, copy.core.length() != before))
        .thenCompose(copied -> sealIfIdle(layout.openTail()))
        .thenCompose(done -> copy.settle(layout))
        .thenAccept(step -> settle = named ? null : step.orElse(null));
  }

  private void scheduleNextPoll(Measurement measurement, boolean grew) {
    if (grew) {
      grewNanos = link.now();
    }
    long pauseNanos =
        Math.max(PAUSE_NANOS_MIN, Math.min(PAUSE_NANOS_MAX, (link.now() - grewNanos) / IDLE_SHARE));
    dueNanos = link.now() + (noteProgress(measurement) ? pauseNanos : 0);
  }

  /**
   * Copies a prefix completely, and releases it first. It treats failures as {@link #poll} does.
   */
  CompletableFuture<Void> copyAll(Prefix prefix) {
    copy.core.release(prefix);
    grewNanos = link.now();
    return afterWork(() -> unlessGone(copy.copy(prefix, Long.MAX_VALUE)));
  }

  /** Returns whether the copy has reached the latest measurement. */
  private boolean noteProgress(Measurement latest) {
    if (copy.core.lacksWriters() && copy.core.length() >= copy.core.endOf(latest.prefix())) {
      return false;
    } else if (copy.core.length() >= copy.core.endOf(latest.prefix())) {
      currentNanos = latest.beganNanos();
      pending = null;
      return true;
    } else if (pending == null || copy.core.length() >= copy.core.endOf(pending.prefix())) {
      if (pending != null) {
        currentNanos = pending.beganNanos();
      }
      pending = latest;
    }
    return false;
  }

  private CompletableFuture<?> sealIfIdle(@Nullable ChunkInfo tail) {
    return tail == null || link.now() - grewNanos < link.settings.idleSealNanos()
        ? Link.done()
        : link.askSource(
                new MasterRequest.SealChunk(
                    tail.description().chunk(), MasterRequest.SealReason.REQUESTED, null, false),
                MasterReply.SealDecided.class)
            .handle((decided, failed) -> grewNanos = link.now());
  }

  private CompletableFuture<Void> unlessGone(CompletableFuture<Void> work) {
    return work.exceptionallyCompose(thrown -> {
      gone = OperationFailed.failureOf(thrown).kind() == Failure.Kind.NOT_FOUND;
      if (!gone) {
        return CompletableFuture.failedFuture(thrown);
      }
      // The event of its deletion follows.
      currentNanos = Long.MAX_VALUE;
      dueNanos = link.now() + PAUSE_NANOS_MAX;
      return Link.done();
    });
  }
}
