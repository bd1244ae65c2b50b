package io.oncefs.client.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The copies that are not settled, as the target records them. Only these cost a mirror anything
 * between events.
 */
final class ActiveFiles {
  /** One file delays the feed and the other files by at most this many bytes. */
  private static final long POLL_BYTES_MAX = 8 << 20;

  private final Link link;
  private final SourceChunks chunks;
  private final Map<FileId, ActiveFile> bySource = new LinkedHashMap<>();

  /** The files that may not be {@linkplain ActiveFile#isWhole whole} yet. */
  private final Set<FileId> arriving = new HashSet<>();

  /** The target has everything that the source had at this time. */
  private long currentNanos = ActiveFile.UNKNOWN;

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
    bySource.remove(source);
  }

  /** See {@link ActiveFile#requireWhole}. */
  void requireWhole(ActiveFile file) {
    file.requireWhole();
    arriving.add(file.copy.source);
  }

  void requireAllWhole() {
    bySource.values().forEach(this::requireWhole);
  }

  boolean areWhole() {
    arriving.removeIf(each -> !bySource.containsKey(each) || bySource.get(each).isWhole());
    return arriving.isEmpty();
  }

  /** Reads the active copies from the target, and ends those that were removed with a directory. */
  CompletableFuture<Void> load() {
    long[] after = {0};
    return link.repeat(
        () ->
            list(List.of(), after[0])
                .thenCompose(
                    page -> {
                      List<MirrorStep.RemoveFile> removed =
                          page.stream()
                              .filter(MirrorCopy::removed)
                              .map(each -> new MirrorStep.RemoveFile(each.source()))
                              .toList();
                      removed.forEach(each -> forget(each.source()));
                      page.forEach(each -> after[0] = each.source().value());
                      return link.apply(removed)
                          .thenCompose(applied -> add(page))
                          .thenApply(added -> page.size() == Limits.PAGE_MAX);
                    }));
  }

  /** Takes those of the steps whose files are not active yet. */
  CompletableFuture<Void> activate(Collection<MirrorStep.Activate> steps) {
    List<MirrorStep.Activate> needed =
        steps.stream().filter(each -> !bySource.containsKey(each.source())).toList();
    return link.inOrder(
        Link.pages(needed, Limits.PAGE_MAX),
        page ->
            link.apply(page)
                .thenCompose(
                    applied -> list(page.stream().map(MirrorStep.Activate::source).toList(), 0))
                .thenCompose(this::add));
  }

  private CompletableFuture<List<MirrorCopy>> list(List<FileId> sources, long startAfter) {
    return link.askTarget(
            new MasterRequest.ListCopies(link.settings.target(), sources, startAfter),
            MasterReply.Copies.class)
        .thenApply(MasterReply.Copies::copies);
  }

  private CompletableFuture<Void> add(List<MirrorCopy> copies) {
    return link.inParallel(
        copies.stream()
            .filter(each -> !each.removed() && !bySource.containsKey(each.source()))
            .toList(),
        each ->
            lengthOf(each.file())
                .thenAccept(
                    length ->
                        bySource.put(
                            each.source(),
                            new ActiveFile(
                                link, new FileCopy(link, chunks, each, length), currentNanos))));
  }

  private CompletableFuture<Long> lengthOf(FileStatus copy) {
    return copy.openTail()
        ? link.atTarget(cluster -> cluster.length(copy.file()))
        : completedFuture(copy.sealedLength());
  }

  /** Returns when the next poll is due, or {@code latest} if that is earlier. */
  long dueNanos(long latest) {
    return bySource.values().stream().mapToLong(ActiveFile::dueNanos).reduce(latest, Math::min);
  }

  /** See {@link ActiveFile#onFeedApplied}. */
  void onFeedApplied(long nanos) {
    bySource.values().forEach(each -> each.onFeedApplied(nanos));
  }

  /** Polls the files that are due, and settles those that are complete. */
  CompletableFuture<Void> pollDue() {
    long now = link.now();
    List<ActiveFile> due =
        bySource.values().stream().filter(each -> each.dueNanos() <= now).toList();
    return link.inParallel(due, each -> each.poll(POLL_BYTES_MAX))
        .thenCompose(polled -> link.apply(takeSettled(due)));
  }

  /**
   * Forgets the files that their last poll has found complete, and returns the steps that settle
   * them.
   */
  List<MirrorStep> takeSettled(List<ActiveFile> polled) {
    List<MirrorStep> steps = new ArrayList<>();
    for (ActiveFile each : polled) {
      MirrorStep.Settle step = each.settle();
      if (step != null) {
        steps.add(step);
        forget(step.source());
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
