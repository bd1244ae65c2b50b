package io.oncefs.client.mirror;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.file.EntryState;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Knows which directories of the source are snapshots. No retention applies to a snapshot. An event
 * from below feature level 9 does not describe the snapshot. Its copy is then an ordinary
 * directory, which is exempted before it gets any entry.
 */
final class SourceSnapshots {

  private final Link link;
  private final Ancestors ancestors;
  private final Set<FileId> roots = new HashSet<>();

  SourceSnapshots(Link link, Ancestors ancestors) {
    this.link = link;
    this.ancestors = ancestors;
  }

  /** Returns the state that the copy of an entry must have. */
  EntryState stateOfCopy(FeedEvent event, EntryState original) {
    boolean isTop = event.path().equals(link.settings.source());
    EntryState state =
        isTop
            ? original.withPermission(
                ancestors.limit(original.permission(), event.kind() == FeedEvent.Kind.PERMISSIONS))
            : original;
    EntryState.Extras extras = state.extras();
    EntryState.InSnapshot snapshot = extras == null ? null : extras.snapshot();
    if (extras == null || snapshot == null || isTop) {
      // The mirror's own directory must become writable with the promotion.
      EntryState plain =
          extras == null ? state : state.with(extras.with((EntryState.InSnapshot) null));
      return roots.contains(event.subject().file()) ? plain.exempt() : plain;
    }
    String taken =
        snapshot.source().isEmpty() ? null : link.settings.targetPathOf(snapshot.source());
    return taken == null
        ? state
        : state.with(
            extras.with(
                new EntryState.InSnapshot(
                    snapshot.saved(), taken, snapshot.createdMillis(), snapshot.keyPolicy())));
  }

  /**
   * Lists the snapshots, and reads the {@link Ancestors}. Call it before the first event, and
   * whenever a directory has moved in, as a new snapshot does too.
   */
  CompletableFuture<Void> refresh() {
    return ancestors.refresh().thenCompose(read -> list());
  }

  private CompletableFuture<Void> list() {
    return link.forEachPage(
        0L,
        after ->
            link.askSource(
                    new MasterRequest.ListSnapshots(after, Limits.PAGE_MAX),
                    MasterReply.Snapshots.class)
                .thenApply(this::addPage));
  }

  private Optional<Long> addPage(MasterReply.Snapshots page) {
    page.snapshots().forEach(each -> roots.add(each.root()));
    return page.next() == 0 ? Optional.empty() : Optional.of(page.next());
  }
}
