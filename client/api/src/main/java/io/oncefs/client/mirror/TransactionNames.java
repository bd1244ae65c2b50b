package io.oncefs.client.mirror;

import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MirrorStep;
import io.oncefs.protocol.NamedCommit;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Copies the sequences of the transaction names for which the feed has no events. */
final class TransactionNames {

  /** Keeps a change far below the limit of a request. */
  private static final int NAMES_PER_STEP = 500;

  /**
   * Names that the target lacks or has at an earlier sequence.
   *
   * @param missing whether it lacks one altogether
   */
  private record Listing(List<NamedCommit> commits, boolean missing, long endedNanos) {}

  private final Link link;

  /** The oldest listing that is not applied, and the newest. */
  private final Deque<Listing> pending = new ArrayDeque<>();

  TransactionNames(Link link) {
    this.link = link;
  }

  /**
   * These sequences may be ahead of the feed, but the first copy ends only after it has caught up
   * with them.
   */
  CompletableFuture<Void> copyAll() {
    return atSource().thenCompose(commits -> set(commits.values()));
  }

  /**
   * Finds the names that came with files from outside the tree. Their sequences may be ahead of the
   * feed, so they wait for {@link #onFeedApplied}.
   */
  CompletableFuture<Void> findArrived() {
    return atSource()
        .thenCompose(
            source ->
                source.isEmpty()
                    ? Link.done()
                    : atTarget(link.settings.target())
                        .thenAccept(target -> addListing(source, target)));
  }

  private void addListing(Map<String, NamedCommit> source, Map<String, NamedCommit> target) {
    List<NamedCommit> newer =
        source.values().stream()
            .filter(
                each ->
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
        Link.pages(List.copyOf(commits), NAMES_PER_STEP),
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
    String[] after = {""};
    return link.repeat(
            () ->
                ask.apply(new MasterRequest.ListCommits(path, after[0]))
                    .thenApply(
                        page -> {
                          page.commits().forEach(each -> all.put(each.name(), each));
                          after[0] = page.next();
                          return !page.next().isEmpty();
                        }))
        .thenApply(listed -> all);
  }
}
