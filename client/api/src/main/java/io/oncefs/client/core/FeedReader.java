package io.oncefs.client.core;

import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.FeedListing;
import io.oncefs.protocol.feed.FeedPosition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Follows the change feed of a directory tree, and lists the directories whose entries no event has
 * announced. It does no I/O: the caller sends each {@link #request}, and passes the reply to {@link
 * #accept}. A failed request changes nothing.
 */
public final class FeedReader {
  private final String path;
  private final int pageSize;
  private final boolean detailed;

  /** The ids of the directories to list, in order, each with its last listed name. */
  private final Map<Long, String> unlisted = new LinkedHashMap<>();

  private FeedPosition position;
  private boolean more = true;

  /** An event, with the cursor that resumes after it. */
  public record Delivery(FeedEvent event, FeedCursor cursor) {}

  public FeedReader(String path, FeedCursor cursor, int pageSize) {
    this(path, cursor, pageSize, false);
  }

  /**
   * @param detailed whether to read what a mirror needs
   */
  public FeedReader(String path, FeedCursor cursor, int pageSize, boolean detailed) {
    this.detailed = detailed;
    this.path = path;
    this.pageSize = pageSize;
    this.position = cursor.position();
    if (cursor.listing()) {
      listLater(FeedListing.WATCHED);
    }
  }

  /** Returns an independent reader in the same state. Unlike a cursor, it continues a listing. */
  public FeedReader copy() {
    FeedReader copy = new FeedReader(path, new FeedCursor(position, false), pageSize, detailed);
    copy.unlisted.putAll(unlisted);
    return copy;
  }

  /** Returns the cursor after everything that {@link #accept} has returned. */
  public FeedCursor cursor() {
    return new FeedCursor(position, !unlisted.isEmpty());
  }

  /** Returns whether the last reply left nothing to read. */
  public boolean isCaughtUp() {
    return !more && unlisted.isEmpty();
  }

  public MasterRequest.ReadFeed request(long waitMillis) {
    return new MasterRequest.ReadFeed(
        path, position, nextListing(), pageSize, waitMillis, detailed);
  }

  private @Nullable FeedListing nextListing() {
    return unlisted.entrySet().stream()
        .findFirst()
        .map(each -> new FeedListing(each.getKey(), each.getValue()))
        .orElse(null);
  }

  /** Advances past the reply to the last request, and returns its events. */
  public List<Delivery> accept(MasterReply.FeedPage page) {
    FeedListing requested = nextListing();
    FeedListing rest = page.listing();
    if (rest != null) {
      unlisted.put(rest.directory(), rest.startAfter());
    } else if (requested != null) {
      unlisted.remove(requested.directory());
    }
    position = page.next();
    more = page.more();
    boolean listing = requested != null;
    List<Delivery> deliveries = new ArrayList<>();
    for (FeedEvent each : page.events()) {
      // During a listing, a directory may be renamed from a part that is not listed yet.
      boolean mayEscape =
          listing && each.kind() == FeedEvent.Kind.RENAME && each.subject().directory();
      if (each.unlisted() || mayEscape) {
        listLater(each.subject().file().value());
        listing = true;
      }
      boolean last = deliveries.size() == page.events().size() - 1;
      deliveries.add(
          new Delivery(each, last ? cursor() : new FeedCursor(position.at(each.next()), listing)));
    }
    return deliveries;
  }

  /** Lists the whole tree once more. */
  public void listAgain() {
    listLater(FeedListing.WATCHED);
  }

  private void listLater(long directory) {
    unlisted.remove(directory);
    unlisted.put(directory, "");
  }
}
