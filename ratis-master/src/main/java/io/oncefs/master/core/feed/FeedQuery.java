package io.oncefs.master.core.feed;

import io.oncefs.common.FileId;
import io.oncefs.master.core.access.AccessCheck;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.PathWalk;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.snapshots.SnapshotProgress;
import io.oncefs.master.model.EventRow;
import io.oncefs.master.model.FeedRow;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.FileRow;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.protocol.FeedEvent;
import io.oncefs.protocol.FeedListing;
import io.oncefs.protocol.FeedPosition;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.security.User;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers one read of a change feed with what its user may see. */
public final class FeedQuery {
  private final RowSource rows;
  private final FileTree tree;
  private final FeedIndex feeds;
  private final MasterRequest.ReadFeed request;
  private final FilePath path;
  private final @Nullable User user;
  private final List<FeedEvent> events = new ArrayList<>();

  private FeedQuery(RowSource rows, MasterRequest.ReadFeed request, @Nullable User user) {
    this.rows = rows;
    this.tree = new FileTree(rows);
    this.feeds = new FeedIndex(rows);
    this.request = request;
    this.path = new FilePath(request.path());
    this.user = user;
  }

  /**
   * Returns a {@link MasterReply.FeedPage} or a failure.
   *
   * @param user null if no permissions apply
   */
  public static MasterReply answer(
      RowSource rows, MasterRequest.ReadFeed request, @Nullable User user) {
    String problem = FilePath.problemWith(request.path());
    return problem != null
        ? new Failed(Code.INVALID, problem)
        : new FeedQuery(rows, request, user).answer();
  }

  private MasterReply answer() {
    PathWalk walk = tree.walk(path);
    boolean isDirectory = walk.found() != null && walk.deepest().directory();
    Refused denied =
        user == null
            ? null
            : new AccessCheck(rows, user)
                .access(path.text(), isDirectory ? EventFilter.LIST : 0)
                .refusal();
    FeedPosition from = request.from();
    if (denied != null) {
      return failed(denied);
    } else if (from == null) {
      return isDirectory ? readFromEnd(walk.deepest()) : notADirectory(walk);
    }
    FeedRow feed = feeds.active(from.feed());
    String top =
        feed == null || feed.end().startedMillis() != from.startedMillis()
            ? null
            : tree.pathOf(feed.directory());
    if (feed == null
        || top == null
        || !path.isWithin(new FilePath(top))
        || from.number() > feed.end().number()) {
      return isDirectory
          ? expired(
              "it is from another feed; the feed was disabled, the directory was replaced, or the"
                  + " masters were restored")
          : notADirectory(walk);
    } else if (from.number() < feed.first()) {
      return expired("the feed no longer keeps the events after it");
    }
    return read(feed, new FilePath(top), from.number());
  }

  private Failed notADirectory(PathWalk walk) {
    return walk.found() == null
        ? failed(walk.refusal())
        : new Failed(Code.NOT_A_DIRECTORY, path + " is a file, not a directory");
  }

  private static Failed failed(Refused refused) {
    return new Failed(refused.code(), refused.message(), refused.detail());
  }

  private Failed expired(String reason) {
    return new Failed(
        Code.CURSOR_EXPIRED,
        "the cursor for " + path + " has expired: " + reason + "; watch again without a cursor");
  }

  private MasterReply readFromEnd(FileRow directory) {
    List<FileRow> lineage = tree.lineage(directory);
    for (int i = 0; i < lineage.size(); i++) {
      FeedRow feed = feeds.of(lineage.get(i).id());
      if (feed != null) {
        return read(feed, new FilePath(path.prefix(lineage.size() - 1 - i)), feed.end().number());
      }
    }
    return new Failed(
        Code.INVALID,
        path + " has no change feed; an administrator enables one with `oncefs feed enable`");
  }

  private MasterReply read(FeedRow feed, FilePath top, long from) {
    EventFilter filter = new EventFilter(top, path, user);
    long next = from;
    for (EventRow each : feeds.events(feed, from, request.max())) {
      if (filter.displacesAncestor(each)) {
        if (next == from) {
          return expired("a directory above it was moved or deleted");
        }
        break;
      }
      FeedEvent event = filter.apply(each, ++next);
      if (event != null) {
        events.add(event);
      }
    }
    boolean more = next < feed.end().number();
    FeedListing listing = request.listing();
    FeedListing rest = more || listing == null ? listing : list(listing, filter, next);
    return new MasterReply.FeedPage(events, feed.end().at(next), more, rest);
  }

  /**
   * Adds a page of a directory to the events, and returns what remains. A directory that is gone,
   * hidden or outside the watched tree counts as empty.
   */
  private @Nullable FeedListing list(FeedListing listing, EventFilter filter, long next) {
    FileRow directory =
        listing.directory() == FeedListing.WATCHED
            ? tree.walk(path).found()
            : tree.row(new FileId(listing.directory()));
    String at = directory == null ? null : tree.pathOf(directory.id());
    if (directory == null || at == null || !mayList(directory, new FilePath(at), filter)) {
      return null;
    } else if (new SnapshotProgress(rows).refusalToRead(directory, at) != null) {
      return listing;
    }
    List<FileRow> entries = tree.children(directory.id(), listing.startAfter(), request.max() + 1);
    String prefix = at.equals("/") ? at : at + "/";
    for (FileRow each : entries.subList(0, Math.min(entries.size(), request.max()))) {
      events.add(
          new FeedEvent(
              FeedEvent.Kind.EXISTING,
              next,
              prefix + each.name(),
              "",
              EventRecorder.subject(each, each.modifiedMillis()),
              each.directory()));
    }
    return entries.size() > request.max()
        ? new FeedListing(listing.directory(), entries.get(request.max() - 1).name())
        : null;
  }

  private boolean mayList(FileRow directory, FilePath at, EventFilter filter) {
    PermissionIndex permissions = new PermissionIndex(rows);
    return at.isWithin(path)
        && tree.lineage(directory).stream()
            .limit(at.names().size() - path.names().size() + 1L)
            .allMatch(each -> filter.allows(permissions.of(each), EventFilter.LIST));
  }
}
