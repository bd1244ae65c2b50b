package io.oncefs.client.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.mirror.MirrorCopy;
import io.oncefs.protocol.mirror.MirrorStep;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The copies that are not settled, as the target records them. Only these cost a mirror anything
 * between events.
 */
final class ActiveFiles {
  /** A poll measures its source again after this many bytes. */
  private static final long POLL_BYTES_MAX = 8 << 20;

  /** A round waits this long for a poll, and then leaves it running. */
  private static final long POLL_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** How often the rounds look for the end of such a poll. */
  private static final long BUSY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The most files that are copied in the background, each with about a MiB of memory. */
  private static final int BUSY_MAX = 64;

  private final Link link;
  private final SourceChunks chunks;
  private final Map<FileId, ActiveFile> bySource = new LinkedHashMap<>();

  /** The files that may not be {@linkplain ActiveFile#isWhole whole} yet. */
  private final Set<FileId> arriving = new HashSet<>();

  /** The target has everything that the source had at this time. */
  private long currentNanos = ActiveFile.UNKNOWN;

  /** The files whose work has outlasted a wait, and may still run. */
  private final Set<ActiveFile> background = new HashSet<>();

  /** Completes when the files that were forgotten have no step in flight. */
  private CompletableFuture<Void> cancelled = Link.done();

  ActiveFiles(Link link) {
    this.link = link;
    this.chunks = new SourceChunks(link);
  }

  @Nullable ActiveFile get(FileId source) {
    return bySource.get(source);
  }

  /** Returns those of these files that are active. */
  List<ActiveFile> among(Collection<FileId> sources) {
    return sources.stream().map(bySource::get).filter(Objects::nonNull).toList();
  }

  void forget(FileId source) {
    ActiveFile file = bySource.remove(source);
    CompletableFuture<Void> steps = file == null ? Link.done() : file.copy.cancel();
    if (!steps.isDone()) {
      cancelled = CompletableFuture.allOf(cancelled, steps);
    }
  }

  boolean hasLate() {
    return bySource.values().stream().anyMatch(each -> each.late);
  }

  /** Makes the next poll of every file due now. */
  void hurry() {
    bySource.values().forEach(ActiveFile::hurry);
  }

  /** Returns why some files cannot be copied; null if all can. */
  @Nullable Failure problem() {
    List<Failure> problems =
        bySource.values().stream().map(ActiveFile::problem).filter(Objects::nonNull).toList();
    if (problems.isEmpty()) {
      return null;
    }
    Failure first = problems.get(0);
    String count = problems.size() == 1 ? "" : problems.size() + " files fail, for example: ";
    return Failure.of(first.kind(), count + first.message()).because(first.reason());
  }

  /**
   * Waits for work on a file for at most some time, and yields whether it has ended. It waits until
   * the end if too many are copied in the background.
   */
  CompletableFuture<Boolean> await(ActiveFile file, CompletableFuture<Void> work, long nanos) {
    return link.within(nanos, work)
        .thenCompose(ended -> {
          background.removeIf(each -> !each.isBusy());
          if (ended || (background.size() >= BUSY_MAX && !background.contains(file))) {
            return work.thenApply(done -> true);
          }
          background.add(file);
          return completedFuture(false);
        });
  }

  /** Waits for work on some files, and keeps polling the others meanwhile. */
  CompletableFuture<Void> pollOthersDuring(CompletableFuture<Void> work, Set<FileId> sources) {
    return link.repeat(() -> pollUnlessEnded(work, sources));
  }

  private CompletableFuture<Boolean> pollUnlessEnded(
      CompletableFuture<Void> work, Set<FileId> except) {
    return link.within(POLL_WAIT_NANOS, work)
        .thenCompose(
            ended -> ended ? completedFuture(false) : pollDue(except).thenApply(polled -> true));
  }

  /** See {@link ActiveFile#requireWhole}. */
  void requireWhole(ActiveFile file) {
    file.requireWhole();
    arriving.add(file.copy.source);
  }

  void requireAllWhole() {
    bySource.values().forEach(this::requireWhole);
  }

  /**
   * Returns whether the files that have arrived are whole, except those that the target holds back.
   */
  boolean areWhole() {
    arriving.removeIf(each ->
        !bySource.containsKey(each) || bySource.get(each).isWhole() || bySource.get(each).held);
    return arriving.isEmpty();
  }

  /** Reads the active copies from the target, and ends those that were removed with a directory. */
  CompletableFuture<Void> load() {
    return link.forEachPage(0L, after -> list(List.of(), after).thenCompose(this::loadPage));
  }

  private CompletableFuture<Optional<Long>> loadPage(List<MirrorCopy> page) {
    List<MirrorStep.RemoveFile> removed =
        page.stream()
            .filter(MirrorCopy::removed)
            .map(each -> new MirrorStep.RemoveFile(each.source()))
            .toList();
    removed.forEach(each -> forget(each.source()));
    Optional<Long> next =
        page.size() == Limits.PAGE_MAX
            ? Optional.of(page.get(page.size() - 1).source().value())
            : Optional.empty();
    return link.apply(removed).thenCompose(applied -> add(page)).thenApply(added -> next);
  }

  /** Takes those of the steps whose files are not active yet. */
  CompletableFuture<Void> activate(Collection<MirrorStep.Activate> steps) {
    List<MirrorStep.Activate> needed =
        steps.stream().filter(each -> !bySource.containsKey(each.source())).toList();
    return link.inOrder(
        Link.pages(needed, Limits.PAGE_MAX),
        page ->
            cancelled
                .thenCompose(ended -> link.apply(page))
                .thenCompose(
                    applied -> list(page.stream().map(MirrorStep.Activate::source).toList(), 0))
                .thenCompose(this::add));
  }

  /** Asks the target which of these late files it holds back. */
  CompletableFuture<Void> findHeld(List<FileId> sources) {
    return link.inOrder(
        Link.pages(sources, Limits.PAGE_MAX),
        page -> list(page, 0).thenAccept(copies -> copies.forEach(this::noteHeld)));
  }

  private void noteHeld(MirrorCopy copy) {
    among(List.of(copy.source())).forEach(each -> each.held = copy.state().held());
  }

  private CompletableFuture<List<MirrorCopy>> list(List<FileId> sources, long startAfter) {
    return link.askTarget(
            new MasterRequest.ListCopies(link.settings.target(), sources, startAfter, false),
            MasterReply.Copies.class)
        .thenApply(MasterReply.Copies::copies);
  }

  private CompletableFuture<Void> add(List<MirrorCopy> copies) {
    return link.inParallel(
        copies.stream()
            .filter(each -> !each.removed() && !bySource.containsKey(each.source()))
            .toList(),
        each -> lengthOf(each.file()).thenAccept(length -> add(each, length)));
  }

  private void add(MirrorCopy copy, long length) {
    ActiveFile file = new ActiveFile(link, new FileCopy(link, chunks, copy, length), currentNanos);
    file.late = copy.state().late();
    file.held = copy.state().held();
    if (file.late) {
      file.requireWhole();
    }
    bySource.put(copy.source(), file);
  }

  private CompletableFuture<Long> lengthOf(FileStatus copy) {
    return copy.openTail()
        ? link.atTarget(cluster -> cluster.length(copy.file()))
        : completedFuture(copy.sealedLength());
  }

  /** Returns when the next poll is due, or {@code latest} if that is earlier. */
  long dueNanos(long latest) {
    return bySource.values().stream()
        .mapToLong(each -> each.isBusy() ? link.now() + BUSY_PAUSE_NANOS : each.dueNanos())
        .reduce(latest, Math::min);
  }

  /** See {@link ActiveFile#onFeedApplied}. */
  void onFeedApplied(long nanos) {
    bySource.values().forEach(each -> each.onFeedApplied(nanos));
  }

  /** Polls the files that are due, and settles those that are complete. */
  CompletableFuture<Void> pollDue() {
    return pollDue(Set.of());
  }

  private CompletableFuture<Void> pollDue(Set<FileId> except) {
    long now = link.now();
    List<ActiveFile> files =
        bySource.values().stream().filter(each -> !except.contains(each.copy.source)).toList();
    return link.inParallel(
            files.stream()
                .filter(each -> !each.isBusy() && each.settle() == null && each.dueNanos() <= now)
                .toList(),
            each -> await(each, each.poll(POLL_BYTES_MAX), POLL_WAIT_NANOS))
        .thenCompose(polled -> link.apply(takeSettled(files)));
  }

  /**
   * Returns the steps that release the late files that have caught up, and settle the complete
   * ones. Those are forgotten.
   */
  List<MirrorStep> takeSettled(List<ActiveFile> polled) {
    List<MirrorStep> steps = new ArrayList<>();
    for (ActiveFile each : polled) {
      FileId source = each.copy.source;
      MirrorStep.Settle settle = each.settle();
      if (bySource.get(source) != each) {
        continue;
      }
      if (settle != null) {
        steps.add(settle);
        forget(source);
      } else if (each.late && each.isGone()) {
        steps.add(new MirrorStep.RemoveFile(source));
        forget(source);
      } else if (each.late && each.isWhole()) {
        steps.add(new MirrorStep.Release(source));
        each.late = false;
        each.held = false;
      }
    }
    return steps;
  }

  /** Notes that the listing is complete, and that every event from before this time is applied. */
  void onCaughtUp(long nanos) {
    currentNanos =
        Math.max(
            currentNanos,
            bySource.values().stream()
                .mapToLong(ActiveFile::currentNanos)
                .reduce(nanos, Math::min));
  }

  /**
   * Returns how long ago the source had nothing that the target lacks; -1 if that is not known yet.
   */
  long lagMillis() {
    return currentNanos == ActiveFile.UNKNOWN
        ? -1
        : TimeUnit.NANOSECONDS.toMillis(link.now() - currentNanos);
  }
}
