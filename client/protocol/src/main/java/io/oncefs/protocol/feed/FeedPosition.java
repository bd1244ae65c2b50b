package io.oncefs.protocol.feed;

/**
 * A position between two events of a change feed.
 *
 * @param feed an id that the cluster never reuses, even after a metadata restore
 * @param startedMillis when the feed began, which distinguishes the feeds of different clusters
 * @param number the number of the next event
 */
public record FeedPosition(long feed, long startedMillis, long number) {
  /** Returns another position in the same feed. */
  public FeedPosition at(long otherNumber) {
    return new FeedPosition(feed, startedMillis, otherNumber);
  }
}
