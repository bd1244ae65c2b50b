package io.oncefs.client.mirror;

import io.oncefs.client.core.FeedReader;
import io.oncefs.client.core.FeedReader.Delivery;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.FeedListing;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.mirror.MirrorStep;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Copies the retention that the source's directory inherits, and the limit that the directories
 * above it put on access. The feed does not report the changes above that directory, so this class
 * polls a listing, whose first entry has the inherited retention.
 */
final class SourceRoot {
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Link link;
  private final SourceSnapshots snapshots;
  private final Ancestors ancestors;
  private long polledNanos;

  /** The state that the last poll has copied; null if an event may have replaced it. */
  private @Nullable EntryState copied;

  SourceRoot(Link link, SourceSnapshots snapshots, Ancestors ancestors) {
    this.link = link;
    this.ancestors = ancestors;
    this.snapshots = snapshots;
  }

  /** Notes applied events. Their states lack the inherited retention. */
  void onApplied(List<Delivery> events) {
    if (events.stream()
        .map(Delivery::event)
        .anyMatch(each -> isRoot(each) && NamespaceReplay.detailOf(each).state() != null)) {
      copied = null;
    }
  }

  boolean isRoot(FeedEvent event) {
    return event.path().equals(link.settings.source());
  }

  /** Brings the copy of the directory up to date, unless that was done recently. */
  CompletableFuture<Void> pollIfDue(FeedReader feed) {
    if (link.settings.source().equals("/")
        || (copied != null && link.now() - polledNanos < POLL_NANOS)) {
      return Link.done();
    }
    polledNanos = link.now();
    return ancestors.refresh().thenCompose(read -> poll(feed));
  }

  private CompletableFuture<Void> poll(FeedReader feed) {
    FeedListing listing = new FeedListing(FeedListing.WATCHED, "");
    return link.askSource(
            new MasterRequest.ReadFeed(link.settings.source(), null, listing, 1, 0, true),
            MasterReply.FeedPage.class)
        .thenCompose(page ->
            page.events().stream()
                .filter(this::isRoot)
                .findFirst()
                .map(listed -> copy(listed, feed))
                .orElseGet(Link::done));
  }

  private CompletableFuture<Void> copy(FeedEvent listed, FeedReader feed) {
    EntryState state =
        snapshots.stateOfCopy(
            listed, Objects.requireNonNull(NamespaceReplay.detailOf(listed).state()));
    if (state.equals(copied)) {
      return Link.done();
    }
    return (Retention.FOREVER.equals(state.retention()) ? listAgainIfLimited(feed) : Link.done())
        .thenCompose(
            checked -> link.apply(List.of(new MirrorStep.PlaceDirectory("", "", state, false))))
        .thenRun(() -> copied = state);
  }

  /**
   * An exemption that replaces a retention on the copy may also change which retentions below it
   * are copied, and no event says so.
   */
  private CompletableFuture<Void> listAgainIfLimited(FeedReader feed) {
    long[] after = {0};
    return link.repeat(() ->
        link.askTarget(new MasterRequest.ListRetentions(after[0]), MasterReply.Retentions.class)
            .thenApply(page -> {
              if (page.entries().stream().anyMatch(this::limitsCopy)) {
                feed.listAgain();
              }
              after[0] = page.next();
              return page.next() != 0;
            }));
  }

  private boolean limitsCopy(MasterReply.RetentionEntry entry) {
    return entry.path().equals(link.settings.target())
        && !entry.retention().equals(Retention.FOREVER);
  }
}
