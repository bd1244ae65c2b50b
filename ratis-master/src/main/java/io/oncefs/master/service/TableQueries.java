package io.oncefs.master.service;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.InvariantBroken;
import io.oncefs.common.Limits;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.access.TokenTables;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.TimeIndex;
import io.oncefs.master.core.feed.FeedIndex;
import io.oncefs.master.core.feed.FeedQuery;
import io.oncefs.master.core.mirror.IncompleteCopies;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.LockIndex;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.NamespaceTables.TrashKey;
import io.oncefs.master.core.namespace.PathWalk;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.namespace.RevisionIndex;
import io.oncefs.master.core.namespace.Trash;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.rows.Scans;
import io.oncefs.master.core.snapshots.SnapshotProgress;
import io.oncefs.master.core.transactions.TransactionIndex;
import io.oncefs.master.core.transactions.Transactions;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.SnapshotRow;
import io.oncefs.master.model.row.TransactionRow;
import io.oncefs.master.model.row.TrashRow;
import io.oncefs.master.tables.Rows;
import io.oncefs.protocol.ChunkInfo;
import io.oncefs.protocol.ImageLocation;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterReply.TrashEntry;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.TrashMark;
import io.oncefs.protocol.file.FileStatus;
import io.oncefs.protocol.security.BearerToken;
import io.oncefs.protocol.security.User;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers read requests from the tables. Thread-safe. */
final class TableQueries {
  /** How many extents come with the lookup of a reader. Each costs a row and a chunk token. */
  private static final int FIRST_EXTENTS = 8;

  private final long trashMillis;
  private final Supplier<Stamp> now;
  private final ListingCache listings = new ListingCache();

  /**
   * @param trashMillis how long the trash keeps a deletion
   */
  TableQueries(long trashMillis, Supplier<Stamp> now) {
    this.now = now;
    this.trashMillis = trashMillis;
  }

  /** Answers with what the user may see; with everything if there is no user. */
  MasterReply answer(RowSource rows, MasterRequest.Query query, @Nullable User user) {
    if (query instanceof MasterRequest.ListQuotas list) {
      return new UsageQueries(rows, user).quotas(list.startAfter());
    } else if (query instanceof MasterRequest.ListRetentions list) {
      return new UsageQueries(rows, user).retentions(list.startAfter());
    } else if (query instanceof MasterRequest.ListPolicies list) {
      return new UsageQueries(rows, user).policies(list.startAfter());
    } else if (query instanceof MasterRequest.ListLocks list) {
      return new UsageQueries(rows, user).locks(list.startAfter());
    } else if (query instanceof MasterRequest.SumUsage sum) {
      return new UsageQueries(rows, user).sum(sum.startAfter());
    } else if (query instanceof MasterRequest.ReadFeed read) {
      return FeedQuery.answer(rows, read, user);
    } else if (user == null) {
      return answer(rows, query);
    }
    return query instanceof MasterRequest.ListTokens list
        ? listTokens(rows, list, each -> user.superuser() || each.user().equals(user.name()))
        : new QueryAccess(rows, user).answer(query, each -> answer(rows, each));
  }

  private static MasterReply listTokens(
      RowSource rows, MasterRequest.ListTokens request, Predicate<BearerToken> visible) {
    return new MasterReply.Tokens(
        TokenTables.tokens(rows).stream()
            .filter(each -> each.id().compareTo(request.startAfter()) > 0)
            .filter(visible)
            .limit(page(request.max()))
            .toList());
  }

  MasterReply answer(RowSource rows, MasterRequest.Query query) {
    return switch (query) {
      case MasterRequest.Stat stat -> atPath(rows, stat.path(), row -> stat(rows, stat, row));
      case MasterRequest.StatFile stat -> statFile(rows, stat);
      case MasterRequest.ListDirectory list -> listDirectory(rows, list);
      case MasterRequest.ListChunks list -> listChunks(rows, list);
      case MasterRequest.DescribeChunk describe -> describeChunk(rows, describe.chunk());
      case MasterRequest.LocateImage locate -> locateImage(rows, locate.chunk());
      case MasterRequest.ListFeeds _ -> new FeedIndex(rows).list();
      case MasterRequest.ListMirrors list -> MirrorQueries.mirrors(rows, list, now.get());
      case MasterRequest.ListCopies list ->
          atPath(rows, list.path(), row -> MirrorQueries.copies(rows, list));
      case MasterRequest.ListCommits list ->
          atPath(
              rows,
              list.path(),
              row ->
                  new TransactionIndex(rows)
                      .commitsIn(new FilePath(list.path()), list.startAfter()));
      case MasterRequest.ListTrash list -> listTrash(rows, list);
      case MasterRequest.GetProperties get ->
          get.file() == null
              ? atPath(rows, get.path(), row -> properties(rows, get.path(), row))
              : propertiesById(rows, get.file(), get.path());
      case MasterRequest.GetLocks get ->
          atPath(
              rows,
              get.path(),
              row -> new MasterReply.Locks(new LockIndex(rows).protecting(row), 0));
      case MasterRequest.GetPermission get -> permission(rows, get, null);
      case MasterRequest.ListTokens list -> listTokens(rows, list, each -> true);
      case MasterRequest.ListSnapshots list -> listSnapshots(rows, list);
      case MasterRequest.GetTransaction get -> {
        TransactionIndex index = new TransactionIndex(rows);
        TransactionRow row = index.row(get.transaction());
        yield row == null
            ? ReplyFactory.failed(TransactionIndex.unknown(get.transaction()))
            : new MasterReply.Transaction(index.status(row), false);
      }
      case MasterRequest.GetLastCommit get -> {
        TransactionIndex index = new TransactionIndex(rows);
        String problem = Transactions.problemWithName(get.name());
        TransactionRow row = problem == null ? index.lastCommit(get.name()) : null;
        if (row != null) {
          yield new MasterReply.Transaction(index.status(row), false);
        }
        yield problem != null
            ? new Failed(Code.INVALID, problem)
            : new Failed(Code.NOT_FOUND, "no transaction named " + get.name() + " was committed");
      }
      case MasterRequest.ListTransactions list ->
          new TransactionIndex(rows).undecided(list.startAfter());
      default -> throw new InvariantBroken("unknown kind of read: " + query);
    };
  }

  /** Answers from the row at a path, or says why it cannot be read. */
  private static MasterReply atPath(
      RowSource rows, String path, Function<FileRow, MasterReply> reply) {
    String problem = FilePath.problemWith(path);
    if (problem != null) {
      return new Failed(Code.INVALID, problem);
    }
    PathWalk walk = new FileTree(rows).walk(new FilePath(path));
    Result.Refused incomplete = new SnapshotProgress(rows).refusalToRead(walk.deepest(), path);
    if (incomplete == null) {
      incomplete = new IncompleteCopies(rows).refusalToLookUp(walk);
    }
    if (incomplete != null) {
      return ReplyFactory.failed(incomplete);
    }
    return walk.found() == null ? ReplyFactory.failed(walk.refusal()) : reply.apply(walk.deepest());
  }

  private static MasterReply stat(RowSource rows, MasterRequest.Stat request, FileRow row) {
    return new MasterReply.Status(
        new RevisionIndex(rows).status(request.path(), row),
        "",
        request.forRead() && !row.directory() ? contents(rows, row) : null);
  }

  /** The last extent gives the length of a file that has no layout. */
  private static MasterReply.Contents contents(RowSource rows, FileRow file) {
    ChunkIndex index = new ChunkIndex(rows);
    long first = file.edits().firstOffset();
    List<ChunkInfo> chunks = new ArrayList<>(index.list(file, Long.MAX_VALUE, 1));
    long lastStart = chunks.isEmpty() ? first : chunks.get(0).start();
    if (first < lastStart) {
      chunks.addAll(
          0,
          index.list(file, first, FIRST_EXTENTS).stream()
              .filter(each -> each.start() < lastStart)
              .toList());
    }
    return new MasterReply.Contents(
        new PropertyIndex(rows).attributes(file.id()),
        new MasterReply.Chunks(chunks, true, index.layout(file), null));
  }

  private static MasterReply propertiesById(RowSource rows, FileId file, String pathIfDeleted) {
    FileTree tree = new FileTree(rows);
    FileRow row = tree.row(file);
    return row == null || !isReadable(rows, tree.topOf(file), true)
        ? noSuchFile(file)
        : properties(rows, Objects.requireNonNullElse(tree.pathOf(file), pathIfDeleted), row);
  }

  private static MasterReply properties(RowSource rows, String path, FileRow row) {
    return new MasterReply.Properties(
        new RevisionIndex(rows).status(path, row),
        new PropertyIndex(rows).of(row),
        new ChunkIndex(rows).refusalDuringSalvage(row.id()) != null);
  }

  private static MasterReply listSnapshots(RowSource rows, MasterRequest.ListSnapshots request) {
    Rows<FileId, SnapshotRow> table = rows.rows(NamespaceTables.SNAPSHOTS);
    int max = page(request.max());
    List<FileId> roots = Scans.keys(table.scan(new FileId(request.startAfter() + 1), null), max);
    FileId building = new SnapshotProgress(rows).building();
    List<MasterReply.Snapshot> snapshots = new ArrayList<>();
    for (FileId root : roots) {
      SnapshotRow row = Objects.requireNonNull(table.get(root));
      String path = new FileTree(rows).pathOf(root);
      if (path != null) {
        snapshots.add(
            new MasterReply.Snapshot(
                root, path, row.source(), row.createdMillis(), !root.equals(building)));
      }
    }
    return new MasterReply.Snapshots(
        snapshots, roots.size() < max ? 0 : roots.get(max - 1).value());
  }

  private static MasterReply statFile(RowSource rows, MasterRequest.StatFile request) {
    FileTree tree = new FileTree(rows);
    String path = tree.pathOf(request.file());
    FileRow row = tree.row(request.file());
    return path == null || row == null
        ? noSuchFile(request.file())
        : new MasterReply.Status(new RevisionIndex(rows).status(path, row), "", null);
  }

  private MasterReply listDirectory(RowSource rows, MasterRequest.ListDirectory request) {
    String problem =
        request.startAfter().isEmpty() ? null : FilePath.problemWith("/" + request.startAfter());
    return problem != null
        ? new Failed(Code.INVALID, problem)
        : atPath(rows, request.path(), row -> listDirectory(rows, row, request));
  }

  private MasterReply listDirectory(
      RowSource rows, FileRow directory, MasterRequest.ListDirectory request) {
    if (!directory.directory()) {
      return new Failed(Code.NOT_A_DIRECTORY, request.path() + " is a file, not a directory");
    }
    Result.Refused incomplete = new IncompleteCopies(rows).refusalToRead(directory, request.path());
    if (incomplete != null) {
      return ReplyFactory.failed(incomplete);
    }
    int max = page(request.max());
    String staging = MirrorQueries.stagingName(rows, directory);
    List<FileRow> children =
        listings.children(
            new FileTree(rows), directory, request.startAfter(), max + (staging == null ? 1 : 2));
    return page(
        rows,
        staging == null
            ? children
            : children.stream().filter(each -> !each.name().equals(staging)).toList(),
        request,
        max);
  }

  private static MasterReply page(
      RowSource rows, List<FileRow> children, MasterRequest.ListDirectory request, int max) {
    String prefix = request.path().equals("/") ? "/" : request.path() + "/";
    RevisionIndex revisions = new RevisionIndex(rows);
    List<FileStatus> entries =
        children.stream()
            .limit(max)
            .map(row -> revisions.status(prefix + row.name(), row))
            .toList();
    return new MasterReply.Page(entries, children.size() <= max);
  }

  private MasterReply listChunks(RowSource rows, MasterRequest.ListChunks request) {
    if (request.offset() < 0) {
      return new Failed(Code.INVALID, "an offset must not be negative: " + request.offset());
    }
    FileTree tree = new FileTree(rows);
    FileRow file = tree.row(request.file());
    if (file == null || !isReadable(rows, tree.topOf(file.id()), request.deletedToo())) {
      return noSuchFile(request.file());
    }
    if (file.directory()) {
      return new Failed(Code.IS_A_DIRECTORY, request.file() + " is a directory");
    }
    int max = page(request.max());
    long first = file.edits().firstOffset();
    ChunkIndex index = new ChunkIndex(rows);
    Result.Refused salvage = request.awaitSalvage() ? index.refusalDuringSalvage(file.id()) : null;
    if (salvage != null) {
      return ReplyFactory.failed(salvage);
    }
    long from = Math.max(first, request.offset());
    Long since = request.sinceMillis();
    TimeIndex.Start start =
        since == null ? null : new TimeIndex(rows).seek(file, from, since, now.get().wallMillis());
    List<ChunkInfo> chunks = index.list(file, start == null ? from : start.offset(), max + 1);
    List<ChunkInfo> listed = chunks.subList(0, Math.min(max, chunks.size()));
    MasterReply.ChunkTimes times =
        start == null
            ? null
            : new MasterReply.ChunkTimes(
                start.offset(),
                start.found(),
                listed.stream().map(new TimeIndex(rows)::appendedMillis).toList());
    return new MasterReply.Chunks(listed, chunks.size() <= max, index.layout(file), times);
  }

  /**
   * Whether a file in this tree may be read. A permanently deleted file is reclaimed from its end,
   * so its remainder must not be served.
   */
  private static boolean isReadable(RowSource rows, @Nullable FileId top, boolean deletedToo) {
    return FileRow.ROOT.equals(top)
        || (top != null && new FileTree(rows).isStaged(top))
        || (deletedToo && top != null && rows.rows(NamespaceTables.DETACHED).get(top) == null);
  }

  private static MasterReply describeChunk(RowSource rows, ChunkId chunk) {
    ChunkIndex index = new ChunkIndex(rows);
    ChunkRow row = index.row(chunk);
    return row == null ? noSuchChunk(chunk) : new MasterReply.Chunk(index.info(row));
  }

  private static MasterReply locateImage(RowSource rows, ChunkId chunk) {
    ChunkRow row = new ChunkIndex(rows).row(chunk);
    ImageLocation image = row == null ? null : new ChunkIndex(rows).locateImage(row);
    return image == null
        ? new Failed(Code.NOT_FOUND, chunk + " is in no tier")
        : new MasterReply.Image(image);
  }

  private MasterReply listTrash(RowSource rows, MasterRequest.ListTrash request) {
    TrashMark after = request.startAfter();
    String problem = after == null ? null : FilePath.problemWith(after.path());
    if (problem != null) {
      return new Failed(Code.INVALID, problem);
    }
    long clusterTimeMillis = Counters.read(rows, Counter.CLUSTER_TIME_MILLIS);
    TrashKey from = after == null ? null : new TrashKey(after.path(), after.order() + 1);
    int max = page(request.max());
    List<TrashKey> keys =
        Scans.keys(rows.rows(NamespaceTables.TRASH_BY_PATH).scan(from, null), max + 1).stream()
            .takeWhile(key -> key.path().startsWith(request.prefix()))
            .toList();
    List<TrashEntry> entries = new ArrayList<>();
    for (TrashKey key : keys.subList(0, Math.min(max, keys.size()))) {
      TrashRow row = rows.rows(NamespaceTables.TRASH).get(key.number());
      if (row != null) {
        FileRow file = new FileTree(rows).existing(row.file());
        entries.add(
            new TrashEntry(
                new TrashMark(key.path(), key.number()),
                file.directory(),
                file.sealedLength(),
                row.deletedMillis(),
                Math.max(0, Trash.expiryMillis(rows, row, trashMillis) - clusterTimeMillis)));
      }
    }
    return new MasterReply.Trash(
        entries, keys.size() <= max, Counters.read(rows, Counter.NEXT_DELETION));
  }

  static Failed noSuchChunk(ChunkId chunk) {
    return new Failed(Code.NOT_FOUND, "no such chunk: " + chunk);
  }

  private static Failed noSuchFile(@Nullable FileId file) {
    return new Failed(Code.NOT_FOUND, "no such file: " + file + "; it was deleted");
  }

  private static int page(int max) {
    return Math.max(1, Math.min(max, Limits.PAGE_MAX));
  }

  static MasterReply permission(
      RowSource rows, MasterRequest.GetPermission get, @Nullable User user) {
    String problem = get.copyTo().isEmpty() ? null : FilePath.problemWith(get.copyTo());
    if (problem != null) {
      return new Failed(Code.INVALID, problem);
    }
    PermissionIndex index = new PermissionIndex(rows);
    return atPath(
        rows,
        get.path(),
        row ->
            new MasterReply.Permissions(
                get.copyTo().isEmpty()
                    ? index.of(row)
                    : index.limitOfCopy(row, new FilePath(get.copyTo()), user)));
  }
}
