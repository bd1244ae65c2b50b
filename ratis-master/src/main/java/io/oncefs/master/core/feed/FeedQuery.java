package io.oncefs.master.core.feed;

import io.oncefs.common.FileId;
import io.oncefs.common.ShellWord;
import io.oncefs.master.core.access.AccessCheck;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.MirrorIndex;
import io.oncefs.master.core.namespace.PathWalk;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.snapshots.SnapshotProgress;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.EventRow;
import io.oncefs.master.model.row.FeedRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.MirrorRow;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.FeedListing;
import io.oncefs.protocol.feed.FeedPosition;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.mirror.SiteLocalPaths;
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
    } else if (request.detailed() && user != null && !user.superuser()) {
      return new Failed(
          Code.PERMISSION_DENIED, "permission denied: only an administrator can mirror " + path);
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
        path
            + " has no change feed; an administrator enables one with `oncefs feed enable "
            + ShellWord.of(path.text())
            + "`");
  }

  private MasterReply read(FeedRow feed, FilePath top, long from) {
    EventFilter filter = new EventFilter(top, path, user, this::isHidden);
    long next = from;
    if (request.detailed() && !(feed.detailed() && top.equals(path))) {
      return expired("it is not from the feed of a mirror of this directory");
    }
    for (EventRow each : page(feed, from)) {
      if (filter.displacesAncestor(each)) {
        if (next == from) {
          return expired("a directory above it was moved or deleted");
        }
        break;
      }
      FeedEvent event = filter.apply(each, ++next);
      if (event != null && request.detailed()) {
        events.add(event.with(each.detail()));
      } else if (event != null && event.kind() != FeedEvent.Kind.OPEN) {
        events.add(event);
      }
    }
    boolean more = next < feed.end().number();
    FeedListing listing = request.listing();
    FeedListing rest = more || listing == null ? listing : list(listing, filter, next);
    return new MasterReply.FeedPage(
        events,
        feed.end().at(next),
        more,
        rest,
        request.detailed() ? Counters.read(rows, Counters.Counter.LOCK_CHANGES) : 0);
  }

  /** A page for a mirror does not end within a transaction, or within the replacement of a file. */
  private List<EventRow> page(FeedRow feed, long from) {
    List<EventRow> page = new ArrayList<>(feeds.events(feed, from, request.max()));
    while (request.detailed() && !page.isEmpty()) {
      List<EventRow> following = feeds.events(feed, from + page.size(), 1);
      if (following.isEmpty() || !belongTogether(page.get(page.size() - 1), following.get(0))) {
        break;
      }
      page.addAll(following);
    }
    return page;
  }

  private static boolean belongTogether(EventRow one, EventRow next) {
    return one.subject().transaction() != 0
        ? one.subject().transaction() == next.subject().transaction()
        : one.kind() == FeedEvent.Kind.DELETE
            && (next.kind() == FeedEvent.Kind.PUBLISH || next.kind() == FeedEvent.Kind.RENAME);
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
    if (request.detailed() && listing.equals(new FeedListing(FeedListing.WATCHED, ""))) {
      events.add(existing(directory, at, next, false));
    }
    String prefix = at.equals("/") ? at : at + "/";
    for (FileRow each : entries.subList(0, Math.min(entries.size(), request.max()))) {
      if (!isHidden(prefix + each.name())) {
        events.add(existing(each, prefix + each.name(), next, each.directory()));
      }
    }
    return entries.size() > request.max()
        ? new FeedListing(listing.directory(), entries.get(request.max() - 1).name())
        : null;
  }

  private boolean isHidden(String entry) {
    return request.detailed()
        ? SiteLocalPaths.contains(entry) && !SiteLocalPaths.contains(path.text())
        : isStaged(entry);
  }

  /** Returns whether a path lies in the staging directory of a mirror, which only mirrors see. */
  private boolean isStaged(String entry) {
    String marker = "/" + MirrorRow.STAGING_PREFIX;
    for (int at = entry.indexOf(marker); at >= 0; at = entry.indexOf(marker, at + 1)) {
      String directory = at == 0 ? "/" : entry.substring(0, at);
      MirrorIndex.Enclosing mirror =
          FilePath.problemWith(directory) == null ? new MirrorIndex(rows).at(directory) : null;
      if (mirror != null && (entry + "/").startsWith(mirror.row().stagingName() + "/", at + 1)) {
        return true;
      }
    }
    return false;
  }

  private EntryState stateOf(FileRow row, String at) {
    EntryState state = EventRecorder.stateOf(rows, row);
    PropertyIndex properties = new PropertyIndex(rows);
    if (at.equals(path.text())) {
      return properties.withInheritedPolicy(row, properties.withInheritedRetention(row, state));
    }
    return state.retentionUser() == null
        ? state
        : properties.withinCopyOf(tree.walk(path).deepest(), row, state);
  }

  private FeedEvent existing(FileRow row, String at, long next, boolean unlisted) {
    return new FeedEvent(
        FeedEvent.Kind.EXISTING,
        next,
        at,
        "",
        EventRecorder.subject(row, row.modifiedMillis()),
        unlisted,
        request.detailed()
            ? new FeedEvent.Detail(
                row.edits().truncations().count(), null, stateOf(row, at), List.of())
            : null);
  }

  private boolean mayList(FileRow directory, FilePath at, EventFilter filter) {
    PermissionIndex permissions = new PermissionIndex(rows);
    return at.isWithin(path)
        && tree.lineage(directory).stream()
            .limit(at.names().size() - path.names().size() + 1L)
            .allMatch(each -> filter.allows(permissions.of(each), EventFilter.LIST));
  }
}
