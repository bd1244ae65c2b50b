package io.oncefs.master.service;

import io.oncefs.master.context.TableViews;
import io.oncefs.master.core.feed.FeedIndex;
import io.oncefs.master.core.feed.FeedQuery;
import io.oncefs.master.model.row.FeedRow;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.FeedPage;
import io.oncefs.protocol.MasterRequest.ReadFeed;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.security.User;
import io.oncefs.runtime.Clock;
import io.oncefs.runtime.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the reads of change feeds that have nothing to report, until this master applies an event
 * or their wait ends. Such a read was linearized when it arrived, so it is repeated without asking
 * other masters. Thread-safe.
 */
final class FeedPolls {
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  static final int WAITING_MAX = 20_000;

  private final EventLoop loop;
  private final Clock clock;
  private final TableViews views;

  /** Used only on the loop. A check is scheduled exactly while it is not empty. */
  private List<Poll> waiting = new ArrayList<>();

  private record Poll(
      ReadFeed request,
      FeedPage last,
      @Nullable User user,
      long deadlineNanos,
      Consumer<MasterReply> answer) {}

  FeedPolls(EventLoop loop, Clock clock, TableViews views) {
    this.loop = loop;
    this.clock = clock;
    this.views = views;
  }

  /** Passes on the first reply to a read, unless the read should wait for a better one. */
  void onReply(
      ReadFeed request, @Nullable User user, MasterReply reply, Consumer<MasterReply> answer) {
    if (request.waitMillis() > 0 && reply instanceof FeedPage page && isIdle(request, page)) {
      long deadlineNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(request.waitMillis());
      loop.execute(() -> hold(new Poll(request, page, user, deadlineNanos, answer)));
    } else {
      answer.accept(reply);
    }
  }

  private static boolean isIdle(ReadFeed request, FeedPage page) {
    return page.events().isEmpty()
        && !page.more()
        && Objects.equals(page.listing(), request.listing());
  }

  private void hold(Poll poll) {
    if (waiting.size() >= WAITING_MAX) {
      poll.answer()
          .accept(
              new MasterReply.Failed(
                  MasterReply.Failed.Code.UNAVAILABLE,
                  "a master serves at most " + WAITING_MAX + " waiting watchers"));
      return;
    }
    if (waiting.isEmpty()) {
      loop.after(CHECK_NANOS, this::check);
    }
    waiting.add(poll);
  }

  private void check() {
    List<Poll> polls = waiting;
    waiting = new ArrayList<>();
    Map<Long, Optional<FeedPosition>> ends = new HashMap<>();
    long now = clock.nanos();
    for (Poll each : polls) {
      FeedPosition position = each.last().next();
      if (now - each.deadlineNanos() >= 0) {
        each.answer().accept(each.last());
      } else if (ends.computeIfAbsent(position.feed(), this::endOf).equals(Optional.of(position))) {
        hold(each);
      } else {
        repeat(each);
      }
    }
  }

  private Optional<FeedPosition> endOf(long feed) {
    return views.read(
        rows -> Optional.ofNullable(new FeedIndex(rows).active(feed)).map(FeedRow::end));
  }

  private void repeat(Poll poll) {
    ReadFeed request = poll.request();
    ReadFeed again =
        new ReadFeed(
            request.path(),
            poll.last().next(),
            request.listing(),
            request.max(),
            0,
            request.detailed());
    MasterReply reply = views.read(rows -> FeedQuery.answer(rows, again, poll.user()));
    if (reply instanceof FeedPage page && isIdle(request, page)) {
      hold(new Poll(request, page, poll.user(), poll.deadlineNanos(), poll.answer()));
    } else {
      poll.answer().accept(reply);
    }
  }
}
