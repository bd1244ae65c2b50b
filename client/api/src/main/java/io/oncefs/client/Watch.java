package io.oncefs.client;

import io.oncefs.client.core.FeedReader;
import io.oncefs.client.session.ClusterSession;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.runtime.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reads the changes to a directory tree, in order. It holds no resources, and is not thread-safe.
 */
public final class Watch {
  /** A master that hangs is noticed only after the wait. */
  private static final long WAIT_MILLIS_MAX = 2_000;

  /** Keeps the reader from spinning while it waits to list a snapshot that is being created. */
  private static final long LISTING_WAIT_MILLIS = 50;

  private final ClusterSession session;
  private final Clock clock;
  private final FeedReader reader;
  private final long waitMillisMax;

  Watch(ClusterSession session, Clock clock, FeedReader reader) {
    this.session = session;
    this.clock = clock;
    this.reader = reader;
    this.waitMillisMax =
        Math.min(WAIT_MILLIS_MAX, TimeUnit.NANOSECONDS.toMillis(session.requestNanos()) / 2);
  }

  /**
   * Returns the next events, and waits for one if there is none. The result is empty only if all
   * changes before the call have been returned. After an exception, the same watch can be polled
   * again and misses nothing.
   *
   * @param timeout how long to wait for a new event; zero not to wait
   * @throws CursorExpired if the next events are no longer available
   * @throws NotFound if the directory of the feed was deleted or renamed
   * @throws PermissionDenied if the caller may no longer list the directory
   * @throws Unavailable if no master answers within the request timeout
   */
  public List<FileEvent> poll(Duration timeout) throws OnceFsException {
    long timeoutMillis = Math.max(0, TimeUnit.MILLISECONDS.convert(timeout));
    long began = clock.nanos();
    long leftMillis = timeoutMillis;
    while (true) {
      long waitMillis = reader.cursor().listing() ? LISTING_WAIT_MILLIS : Math.max(0, leftMillis);
      MasterRequest request = reader.request(Math.min(waitMillis, waitMillisMax));
      List<FeedReader.Delivery> deliveries =
          reader.accept(ExceptionMapper.await(session.ask(request, MasterReply.FeedPage.class)));
      leftMillis = timeoutMillis - TimeUnit.NANOSECONDS.toMillis(clock.nanos() - began);
      if (!deliveries.isEmpty() || (leftMillis <= 0 && reader.isCaughtUp())) {
        return deliveries.stream().map(Watch::event).toList();
      }
    }
  }

  /**
   * Returns the cursor that resumes after all events that were returned. It also advances past
   * events in other directories, so store it even after an empty poll.
   */
  public String cursor() {
    return reader.cursor().text();
  }

  private static FileEvent event(FeedReader.Delivery delivery) {
    FeedEvent event = delivery.event();
    FeedEvent.Subject subject = event.subject();
    return new FileEvent(
        FileEvent.Type.valueOf(event.kind().name()),
        event.path(),
        event.from(),
        subject.file().value(),
        subject.directory(),
        subject.finished(),
        subject.offset(),
        subject.length(),
        subject.transaction(),
        Instant.ofEpochMilli(subject.millis()),
        delivery.cursor().text());
  }
}
