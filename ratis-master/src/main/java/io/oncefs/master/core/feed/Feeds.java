package io.oncefs.master.core.feed;

import static io.oncefs.common.Checks.invariant;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.core.feed.FeedIndex.EventKey;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.row.EventRow;
import io.oncefs.master.model.row.FeedRow;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.file.FileProperties.Retention;
import java.util.Objects;

/** Starts and ends change feeds, and deletes their expired events. */
public final class Feeds {
  public static final Result.Refused TOO_MANY =
      new Result.Refused(
          MasterReply.Failed.Code.LIMIT,
          "a cluster has at most "
              + Limits.FEEDS_MAX
              + " feeds, including those in the trash; one feed serves all directories below it",
          Limits.FEEDS_MAX);

  private final TableSource tables;
  private final Counters counters;
  private final FeedIndex index;

  public Feeds(TableSource tables) {
    this.tables = tables;
    this.counters = new Counters(tables);
    this.index = new FeedIndex(tables::table);
  }

  /**
   * Starts the feed of a directory, or changes its retention. Returns false if there are too many
   * feeds.
   */
  public boolean enable(FileId directory, Retention retention, long wallMillis) {
    FeedRow existing = index.of(directory);
    if (existing != null) {
      put(existing.with(retention));
      return true;
    } else if (counters.get(Counter.FEEDS) >= Limits.FEEDS_MAX) {
      return false;
    }
    long id = counters.getAndIncrement(Counter.NEXT_FILE);
    put(new FeedRow(directory, retention, new FeedPosition(id, wallMillis, 0), 0, 0, false, false));
    tables.table(FeedIndex.BY_DIRECTORY).put(directory, id);
    counters.add(Counter.FEEDS, 1);
    return true;
  }

  /** Ends the feed of a directory, if it has one. */
  public void disable(FileId directory) {
    FeedRow feed = index.of(directory);
    if (feed != null) {
      put(retire(feed));
    }
  }

  private FeedRow retire(FeedRow feed) {
    tables.table(FeedIndex.BY_DIRECTORY).delete(feed.directory());
    invariant(!feed.retired() && counters.get(Counter.FEEDS) > 0, "%s is retired twice", feed);
    counters.add(Counter.FEEDS, -1);
    return feed.asRetired();
  }

  /**
   * Replaces every feed with a new one, because its readers may have seen changes that the restore
   * has undone.
   */
  public void afterRestore() {
    for (FeedRow each : index.all()) {
      if (!each.retired()) {
        disable(each.directory());
        enable(each.directory(), each.retention(), each.end().startedMillis());
      }
    }
  }

  /** Deletes at most {@code rows} expired events, and the retired feeds that have none left. */
  public Result expire(int rows, long clusterTimeMillis) {
    int deleted = 0;
    for (FeedRow before : index.all()) {
      FeedRow feed = index.isOrphaned(before) ? retire(before) : before;
      for (; deleted < rows; deleted++) {
        EventRow expired = index.expired(feed, clusterTimeMillis);
        if (expired == null) {
          break;
        }
        tables.table(FeedIndex.EVENTS).delete(new EventKey(feed.id(), feed.first()));
        feed = feed.withoutFirst(expired);
      }
      if (feed.retired() && feed.events() == 0) {
        tables.table(FeedIndex.FEEDS).delete(feed.id());
      } else if (!feed.equals(before)) {
        put(feed);
      }
    }
    return new Result.Cleared(deleted);
  }

  private void put(FeedRow feed) {
    invariant(feed.events() >= 0, "%s begins after its end", feed);
    tables.table(FeedIndex.FEEDS).put(feed.id(), feed);
  }

  /**
   * Makes the directory's feed record what a mirror needs, and enables it first if necessary.
   * Returns false if the cluster has too many feeds.
   */
  public boolean recordDetails(FileId directory, long wallMillis) {
    if (index.of(directory) == null
        && !enable(directory, FileChange.SetFeed.DEFAULT_RETENTION, wallMillis)) {
      return false;
    }
    put(Objects.requireNonNull(index.of(directory)).asDetailed());
    return true;
  }
}
