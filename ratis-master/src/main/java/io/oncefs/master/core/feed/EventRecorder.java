package io.oncefs.master.core.feed;

import io.oncefs.common.FileId;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.feed.FeedIndex.EventKey;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.PausedRetentions;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.TableSource;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.row.EventRow;
import io.oncefs.master.model.row.EventRow.Guard;
import io.oncefs.master.model.row.EventRow.Place;
import io.oncefs.master.model.row.FeedRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.RetentionRow;
import io.oncefs.protocol.TransactionStatus;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.feed.FeedEvent;
import io.oncefs.protocol.feed.FeedEvent.Kind;
import io.oncefs.protocol.feed.FeedEvent.Subject;
import io.oncefs.protocol.feed.NamedCommit;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.security.Permission;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds the events of one log entry to every feed above the files that it changes. A row that is
 * passed in must lie in a directory that has a path.
 */
public final class EventRecorder {
  /** The bits of a mode that let everybody list a directory. */
  private static final int PUBLIC = 0b101_101_101;

  /** Keeps a page of events far below the limit of a message. */
  private static final int NAMES_PER_EVENT = 100;

  private final TableSource tables;
  private final FeedIndex feeds;
  private final PermissionIndex permissions;
  private final Stamp now;

  private EventRecorder(TableSource tables, Stamp now) {
    this.tables = tables;
    this.feeds = new FeedIndex(tables::table);
    this.permissions = new PermissionIndex(tables::table);
    this.now = now;
  }

  /** Returns null if the cluster has no feed. */
  public static @Nullable EventRecorder ifNeeded(TableSource tables, Stamp now) {
    return Counters.read(tables::table, Counter.FEEDS) == 0 ? null : new EventRecorder(tables, now);
  }

  /** Describes a row with its readable, sealed bytes. */
  static Subject subject(FileRow row, long millis) {
    long first = row.edits().firstOffset();
    boolean finished = !row.directory() && row.edits().access() != FileStatus.Access.WRITABLE;
    return new Subject(
        row.id(), row.directory(), finished, first, row.sealedLength() - first, millis, 0);
  }

  private Subject subject(FileRow row) {
    return subject(row, now.wallMillis());
  }

  /** Records that a row was created, published or deleted. */
  public void addedOrDeleted(Kind kind, FileRow row) {
    add(
        kind,
        subject(row),
        places(row, false),
        Map.of(),
        null,
        () -> detail(row, kind != Kind.DELETE));
  }

  /**
   * Records a move.
   *
   * @param before null if the row had no path
   */
  public void moved(@Nullable FileRow before, FileRow after) {
    add(
        Kind.RENAME,
        subject(after),
        places(after, false),
        before == null ? Map.of() : places(before, false),
        null,
        () -> detail(after, true));
  }

  /** Records how the bytes of a file were edited, if they were. */
  public void edited(FileRow before, FileRow after) {
    long end = after.sealedLength();
    if (end < before.sealedLength()) {
      changed(Kind.TRUNCATE, after, subject(after).between(end, before.sealedLength()));
    } else if (end > before.sealedLength()) {
      changed(Kind.CONCAT, after, subject(after).between(before.sealedLength(), end));
    }
    if (after.edits().firstOffset() > before.edits().firstOffset()) {
      changed(
          Kind.TRIM,
          after,
          subject(after).between(before.edits().firstOffset(), after.edits().firstOffset()));
    }
    if (after.edits().access() != before.edits().access()) {
      changed(Kind.FINISH, after, subject(after));
    }
  }

  /**
   * Records each part of a committed transaction that has bytes.
   *
   * @param name null if it has none
   */
  public void committed(TransactionStatus transaction, @Nullable NamedCommit name) {
    for (TransactionStatus.Part each : transaction.parts()) {
      if (each.length() > 0) {
        FileRow file = permissions.tree().existing(each.target());
        add(
            Kind.COMMIT,
            subject(file)
                .between(each.offset(), each.offset() + each.length())
                .in(transaction.id()),
            places(file, true),
            Map.of(),
            null,
            () -> new FeedEvent.Detail(file.edits().truncations().count(), name, null, List.of()));
      }
    }
  }

  /**
   * Records the transaction names that a mirror has copied, for mirrors of that mirror. They go to
   * each feed with details whose tree overlaps the mirror's.
   *
   * @param transaction the commit that has brought them; 0 if none has
   */
  public void namesMirrored(FileId mirror, List<NamedCommit> names, long transaction) {
    for (FeedRow feed : feeds.all()) {
      FileRow top =
          feed.detailed() && !feed.retired() ? permissions.tree().row(feed.directory()) : null;
      if (top != null && (isWithin(top.id(), mirror) || isWithin(mirror, top.id()))) {
        for (List<NamedCommit> page : NamedCommit.pages(names, NAMES_PER_EVENT)) {
          FeedEvent.Detail detail = new FeedEvent.Detail(0, null, null, page);
          add(
              Kind.OPEN,
              subject(top).in(transaction),
              Map.of(feed.id(), new Place("", List.of())),
              Map.of(),
              null,
              () -> detail);
        }
      }
    }
  }

  private boolean isWithin(FileId entry, FileId directory) {
    return permissions.tree().lineage(permissions.tree().existing(entry)).stream()
        .anyMatch(each -> each.id().equals(directory));
  }

  public void propertiesChanged(FileRow row) {
    changed(Kind.PROPERTIES, row, subject(row));
  }

  public void permissionsChanged(FileRow row, Permission before) {
    add(
        Kind.PERMISSIONS,
        subject(row),
        places(row, true),
        Map.of(),
        before,
        () -> detail(row, true));
  }

  /** Records that a file has a new tail, in the feeds that record details. */
  public void opened(FileId file) {
    FileRow row = permissions.tree().existing(file);
    changed(Kind.OPEN, row, subject(row));
  }

  private FeedEvent.Detail detail(FileRow row, boolean withState) {
    return new FeedEvent.Detail(
        row.edits().truncations().count(),
        null,
        withState ? stateOf(tables::table, row) : null,
        List.of());
  }

  /** Returns the properties of a row that a mirror copies. */
  public static EntryState stateOf(RowSource rows, FileRow row) {
    RetentionRow retention = rows.rows(NamespaceTables.RETENTION).get(row.id());
    EntryState state =
        new EntryState(
            row.options(),
            new PermissionIndex(rows).of(row),
            new PropertyIndex(rows).attributes(row.id()),
            retention == null ? null : retention.retention(),
            retention == null ? null : rows.rows(NamespaceTables.RETENTION_USERS).get(row.id()),
            Counters.level(rows).includes(FeatureLevel.V9)
                ? new PropertyIndex(rows).extrasOf(row)
                : null);
    // A copy has no pauses, so the retention would apply there to the files that it spares here.
    return retention != null && PausedRetentions.isPaused(rows, row.id()) ? state.exempt() : state;
  }

  private void changed(Kind kind, FileRow row, Subject subject) {
    add(
        kind,
        subject,
        places(row, true),
        Map.of(),
        null,
        () -> detail(row, kind == Kind.PROPERTIES));
  }

  private void add(
      Kind kind,
      Subject subject,
      Map<Long, Place> places,
      Map<Long, Place> origins,
      @Nullable Permission permissionBefore,
      Supplier<FeedEvent.Detail> detail) {
    Set<Long> ids = new TreeSet<>(places.keySet());
    ids.addAll(origins.keySet());
    for (long id : ids) {
      FeedRow feed = Objects.requireNonNull(feeds.active(id));
      if (kind == Kind.OPEN && !feed.detailed()) {
        continue;
      }
      EventRow event =
          new EventRow(
              kind,
              subject,
              places.get(id),
              origins.get(id),
              permissionBefore,
              now.clusterTimeMillis(),
              feed.detailed() ? forCopyOf(feed, subject.file(), detail.get()) : null);
      tables.table(FeedIndex.EVENTS).put(new EventKey(id, feed.end().number()), event);
      tables.table(FeedIndex.FEEDS).put(id, feed.withLast(event));
    }
  }

  private FeedEvent.Detail forCopyOf(FeedRow feed, FileId file, FeedEvent.Detail detail) {
    EntryState state = detail.state();
    if (state == null || !Counters.level(tables::table).includes(FeatureLevel.V9)) {
      return detail;
    }
    PropertyIndex properties = new PropertyIndex(tables::table);
    FileRow top = permissions.tree().existing(feed.directory());
    EntryState copied =
        file.equals(top.id())
            ? properties.withInheritedPolicy(top, state)
            : state.retentionUser() == null
                ? state
                : properties.withinCopyOf(top, permissions.tree().existing(file), state);
    return new FeedEvent.Detail(detail.truncations(), detail.commit(), copied, detail.mirrored());
  }

  /**
   * Returns the place of a row in each feed above it, by the id of the feed.
   *
   * @param ownFeed whether a feed of the row itself counts too
   */
  private Map<Long, Place> places(FileRow row, boolean ownFeed) {
    List<FileRow> lineage = permissions.tree().lineage(row);
    Map<Long, Place> places = new HashMap<>();
    for (int top = ownFeed && row.directory() ? 0 : 1; top < lineage.size(); top++) {
      FeedRow feed = feeds.of(lineage.get(top).id());
      if (feed != null) {
        places.put(feed.id(), place(lineage, top));
      }
    }
    return places;
  }

  private Place place(List<FileRow> lineage, int top) {
    StringBuilder path = new StringBuilder();
    for (int i = top - 1; i >= 0; i--) {
      path.append('/').append(lineage.get(i).name());
    }
    List<Guard> guards = new ArrayList<>();
    for (int i = 1; i < lineage.size(); i++) {
      Permission permission = permissions.of(lineage.get(i));
      if ((permission.mode() & PUBLIC) != PUBLIC) {
        guards.add(new Guard(top - i, permission));
      }
    }
    return new Place(path.toString(), guards);
  }
}
