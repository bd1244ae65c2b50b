package io.oncefs.client.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.oncefs.client.core.Failure;
import io.oncefs.client.session.common.OperationFailed;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.mirror.MirrorStep;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Copies the sequences of the transaction names for which the feed has no events. */
final class TransactionNames {

  /** Keeps a change far below the limit of a request. */
  private static final int NAMES_PER_STEP = 500;

  private static final int NAMES_SHOWN = 10;

  /**
   * Names that the target lacks or has at an earlier sequence.
   *
   * @param missing whether it lacks one altogether
   */
  private record Listing(List<NamedCommit> commits, boolean missing, long endedNanos) {}

  private final Link link;
  private final Consumer<String> warn;

  /** The oldest listing that is not applied, and the newest. */
  private final Deque<Listing> pending = new ArrayDeque<>();

  TransactionNames(Link link, Consumer<String> warn) {
    this.warn = warn;
    this.link = link;
  }

  /**
   * These sequences may be ahead of the feed, but the first copy ends only after it has caught up
   * with them.
   */
  CompletableFuture<Void> copyAll(boolean failback) {
    return atSource()
        .thenCompose(commits ->
            (failback ? forgetLost(commits.keySet()) : Link.done())
                .thenCompose(forgotten -> set(commits.values())));
  }

  /**
   * A name that only the former source has committed would make its next transactions duplicates.
   * The present source was promoted, and still knows which feed it has read.
   */
  private CompletableFuture<Void> forgetLost(Set<String> known) {
    return link.askSource(
            new MasterRequest.ListMirrors(link.settings.source()), MasterReply.Mirrors.class)
        .thenCompose(reply ->
            reply.mirrors().isEmpty()
                ? completedFuture(false)
                : forget(reply.mirrors().get(0).progress().position(), known))
        // A name whose files are gone for good may or may not have belonged to the tree.
        .thenCompose(forgotten -> atTarget(forgotten ? link.settings.target() : "/"))
        .thenAccept(remaining -> warnOf(unknown(remaining, known)));
  }

  /** Yields false if the target lacks that feed. */
  private CompletableFuture<Boolean> forget(FeedPosition feed, Set<String> known) {
    return atTarget("/")
        .thenCompose(all -> {
          List<String> names = unknown(all, known);
          // Even without names, the step aborts the undecided transactions.
          return link.inOrder(
              names.isEmpty() ? List.of(names).iterator() : Link.pages(names, NAMES_PER_STEP),
              page -> link.apply(List.of(new MirrorStep.ForgetNames(feed, page))));
        })
        .thenApply(forgotten -> true)
        .exceptionallyCompose(thrown -> {
          Failure.Kind kind = OperationFailed.failureOf(thrown).kind();
          return kind == Failure.Kind.NOT_FOUND
              ? completedFuture(false)
              : CompletableFuture.failedFuture(thrown);
        });
  }

  private static List<String> unknown(Map<String, NamedCommit> commits, Set<String> known) {
    return commits.keySet().stream().filter(each -> !known.contains(each)).toList();
  }

  private void warnOf(List<String> names) {
    if (!names.isEmpty()) {
      warn.accept(
          "the source does not have these transaction names, which keep their sequences on the"
              + " target: "
              + String.join(", ", names.subList(0, Math.min(names.size(), NAMES_SHOWN)))
              + (names.size() > NAMES_SHOWN ? " and " + (names.size() - NAMES_SHOWN) + " more" : "")
              + "; if one has written to this tree, continue it under a new name");
    }
  }

  /**
   * Finds the names that came with files from outside the tree. Their sequences may be ahead of the
   * feed, so they wait for {@link #onFeedApplied}.
   */
  CompletableFuture<Void> findArrived() {
    return atSource()
        .thenCompose(source ->
            source.isEmpty()
                ? Link.done()
                : atTarget(link.settings.target())
                    .thenAccept(target -> addListing(source, target)));
  }

  private void addListing(Map<String, NamedCommit> source, Map<String, NamedCommit> target) {
    List<NamedCommit> newer =
        source.values().stream()
            .filter(each ->
                !target.containsKey(each.name())
                    || target.get(each.name()).sequence() < each.sequence())
            .toList();
    if (pending.size() > 1) {
      pending.removeLast();
    }
    if (!newer.isEmpty()) {
      pending.add(new Listing(newer, !target.keySet().containsAll(source.keySet()), link.now()));
    }
  }

  /** Returns whether the target may have files whose transaction names it does not know. */
  boolean areMissing() {
    return pending.stream().anyMatch(Listing::missing);
  }

  /** Tells it that every event from before this time is applied. */
  CompletableFuture<Void> onFeedApplied(long nanos) {
    Listing oldest = pending.peek();
    return oldest == null || oldest.endedNanos() > nanos
        ? Link.done()
        : set(oldest.commits())
            .thenRun(pending::remove)
            .thenCompose(applied -> onFeedApplied(nanos));
  }

  private CompletableFuture<Void> set(Collection<NamedCommit> commits) {
    return link.inOrder(
        NamedCommit.pages(List.copyOf(commits), NAMES_PER_STEP).iterator(),
        page -> link.apply(List.of(new MirrorStep.SetNames(page))));
  }

  private CompletableFuture<Map<String, NamedCommit>> atSource() {
    return list(
        link.settings.source(), request -> link.askSource(request, MasterReply.Commits.class));
  }

  private CompletableFuture<Map<String, NamedCommit>> atTarget(String path) {
    return list(path, request -> link.askTarget(request, MasterReply.Commits.class));
  }

  private CompletableFuture<Map<String, NamedCommit>> list(
      String path, Function<MasterRequest, CompletableFuture<MasterReply.Commits>> ask) {
    Map<String, NamedCommit> all = new TreeMap<>();
    return link.forEachPage(
            "",
            after ->
                ask.apply(new MasterRequest.ListCommits(path, after))
                    .thenApply(page -> addPage(page, all)))
        .thenApply(listed -> all);
  }

  private static Optional<String> addPage(MasterReply.Commits page, Map<String, NamedCommit> all) {
    page.commits().forEach(each -> all.put(each.name(), each));
    return page.next().isEmpty() ? Optional.empty() : Optional.of(page.next());
  }
}
