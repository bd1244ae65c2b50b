package io.oncefs.master.model.row;

import io.oncefs.common.FileId;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.file.FileProperties.Retention;

/**
 * Stores a change feed.
 *
 * @param end the position after its last event
 * @param first the number of its oldest event, or that of {@code end} if it has none
 * @param bytes the size of its events
 * @param retired whether it has ended, so that its events and then this row are to be deleted
 * @param detailed whether it records what a mirror needs
 */
public record FeedRow(
    FileId directory,
    Retention retention,
    FeedPosition end,
    long first,
    long bytes,
    boolean retired,
    boolean detailed) {
  public long id() {
    return end.feed();
  }

  /** Returns the number of events that are kept. */
  public long events() {
    return end.number() - first;
  }

  public FeedRow with(Retention newRetention) {
    return new FeedRow(directory, newRetention, end, first, bytes, retired, detailed);
  }

  public FeedRow withLast(EventRow event) {
    return new FeedRow(
        directory,
        retention,
        end.at(end.number() + 1),
        first,
        bytes + event.bytes(),
        retired,
        detailed);
  }

  public FeedRow withoutFirst(EventRow event) {
    return new FeedRow(
        directory, retention, end, first + 1, bytes - event.bytes(), retired, detailed);
  }

  public FeedRow asRetired() {
    return new FeedRow(directory, retention, end, first, bytes, true, detailed);
  }

  public FeedRow asDetailed() {
    return new FeedRow(directory, retention, end, first, bytes, retired, true);
  }
}
