package io.oncefs.master.service;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.core.access.AccessCheck;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.transactions.TransactionOwners;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.Query;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions of reads, and of requests that name a file or chunk by its id. A read is
 * checked against the same rows that answer it. A read without a rule is refused.
 */
final class QueryAccess {
  private static final int READ_OR_WRITE = Permission.READ | Permission.WRITE;

  private final RowSource rows;
  private final AccessCheck check;
  private final TransactionOwners owners;

  QueryAccess(RowSource rows, User user) {
    this.rows = rows;
    this.owners = new TransactionOwners(rows);
    this.check = new AccessCheck(rows, user);
  }

  /** Answers a read with what the user may see. */
  MasterReply answer(Query request, Function<Query, MasterReply> query) {
    MasterReply reply = query.apply(request);
    if (check.user().superuser()) {
      return reply;
    }
    if (reply instanceof Failed failed && failed.code() == Code.INVALID && pathIsInvalid(request)) {
      return reply;
    }
    String path = pathOf(request);
    if (request instanceof MasterRequest.ListDirectory && path != null) {
      check.access(
          path, reply instanceof MasterReply.Page ? Permission.READ | Permission.TRAVERSE : 0);
    } else if (request instanceof MasterRequest.Stat stat && stat.forAppend()) {
      check.access(stat.path(), Permission.WRITE);
    } else if (request instanceof MasterRequest.GetPermission get && !get.copyTo().isEmpty()) {
      return limitOfCopy(get, reply);
    } else if (path != null) {
      check.access(path, request instanceof MasterRequest.GetProperties ? Permission.READ : 0);
    } else if (request instanceof MasterRequest.GetLastCommit get) {
      check.require(
          owners.mayUse(check.user(), get.name()), TransactionOwners.notOwnName(check.user()));
    } else if (reply instanceof Failed failed && failed.code() == Code.NOT_FOUND) {
      return reply;
    } else if (request instanceof MasterRequest.StatFile stat) {
      check.reach(stat.file());
    } else if (request instanceof MasterRequest.ListChunks list) {
      // Like stat, which needs the list to find a file's length. The chunk tokens guard the bytes.
      check.reach(list.file());
    } else if (request instanceof MasterRequest.GetProperties get && get.file() != null) {
      Permission permission = check.reach(get.file());
      check.require(
          permission != null && permission.allows(check.user(), Permission.READ),
          "needs r on " + get.file());
    } else if (request instanceof MasterRequest.DescribeChunk describe) {
      FileId file = fileOf(describe.chunk());
      check.require(file != null && check.reach(file) != null, "may not use " + describe.chunk());
    } else if (request instanceof MasterRequest.ListTrash list) {
      return visibleTrash(reply, list, query);
    } else if (reply instanceof MasterReply.Transaction one) {
      check.require(
          owners.owns(check.user(), one.status()), "does not own transaction " + one.status().id());
    } else if (reply instanceof MasterReply.Transactions page) {
      return new MasterReply.Transactions(
          page.transactions().stream().filter(each -> owners.owns(check.user(), each)).toList(),
          page.next());
    } else if (reply instanceof MasterReply.Snapshots page) {
      return new MasterReply.Snapshots(
          page.snapshots().stream().filter(this::owns).toList(), page.next());
    } else {
      check.require(false, "is not an administrator");
    }
    Failed denied = denial();
    return denied != null ? denied : withoutUnreadable(reply);
  }

  /** The limit depends on the user, and tells about the directories along both paths. */
  private MasterReply limitOfCopy(MasterRequest.GetPermission get, MasterReply reply) {
    check.traverse(get.path());
    if (FilePath.problemWith(get.copyTo()) == null) {
      check.traverse(get.copyTo());
    }
    Failed denied = denial();
    if (denied != null) {
      return denied;
    }
    return reply instanceof Failed ? reply : TableQueries.permission(rows, get, check.user());
  }

  /** A lookup needs no permission on the file, but its attributes do. */
  private MasterReply withoutUnreadable(MasterReply reply) {
    if (reply instanceof MasterReply.Status found && found.contents() != null) {
      check.access(found.status().path(), Permission.READ);
      return denial() == null ? reply : new MasterReply.Status(found.status(), "", null);
    }
    return reply;
  }

  private static boolean pathIsInvalid(Query request) {
    String path = pathOf(request);
    return path != null && FilePath.problemWith(path) != null;
  }

  private static @Nullable String pathOf(Query request) {
    return switch (request) {
      case MasterRequest.Stat stat -> stat.path();
      case MasterRequest.GetLocks get -> get.path();
      case MasterRequest.ListDirectory list -> list.path();
      case MasterRequest.GetProperties get -> get.file() == null ? get.path() : null;
      case MasterRequest.GetPermission get -> get.path();
      default -> null;
    };
  }

  /** The next page starts after the last entry, so a page is empty only if it is the last. */
  private MasterReply visibleTrash(
      MasterReply first, MasterRequest.ListTrash request, Function<Query, MasterReply> query) {
    MasterReply reply = first;
    while (reply instanceof MasterReply.Trash page) {
      List<MasterReply.TrashEntry> visible =
          page.entries().stream().filter(this::controls).toList();
      if (page.complete() || page.entries().isEmpty() || !visible.isEmpty()) {
        int count = Math.min(visible.size(), Math.max(1, request.max()));
        return new MasterReply.Trash(
            visible.subList(0, count),
            page.complete() && count == visible.size(),
            page.nextOrder());
      }
      MasterRequest.TrashMark last = page.entries().get(page.entries().size() - 1).mark();
      reply = query.apply(new MasterRequest.ListTrash(last, Limits.PAGE_MAX, request.prefix()));
    }
    return reply;
  }

  private boolean controls(MasterReply.TrashEntry entry) {
    FileRow top = check.index().deleted(entry.mark().order());
    return top != null && check.index().controlsDeleted(check.user(), top);
  }

  private boolean owns(MasterReply.Snapshot snapshot) {
    PermissionIndex index = check.index();
    FileRow root = index.tree().existing(snapshot.root());
    return index.of(root).isOwnedBy(check.user()) && index.canReach(check.user(), root);
  }

  /** Returns the reason why the user may not open, seal or report a chunk; null if it may. */
  @Nullable Failed refusal(MasterRequest request) {
    if (request instanceof MasterRequest.OpenTail open) {
      check.accessAny(open.file(), Permission.WRITE);
    } else if (request instanceof MasterRequest.SealChunk seal) {
      // A reader has a chunk sealed to learn its length when the primary is gone.
      uses(seal.chunk(), seal.wantTail() ? Permission.WRITE : READ_OR_WRITE);
    } else if (request instanceof MasterRequest.ReportDamage report) {
      // After a concat or a transaction, the chunk's first file is gone. The leader verifies it.
      FileId file = fileOf(report.chunk());
      if (file != null && check.index().tree().pathOf(file) != null) {
        uses(report.chunk(), READ_OR_WRITE);
      }
    }
    return denial();
  }

  private void uses(ChunkId chunk, int bits) {
    FileId file = fileOf(chunk);
    if (new ChunkIndex(rows).row(chunk) != null && !check.user().superuser()) {
      check.require(file != null && check.reach(file) != null, "may not use " + chunk);
      if (file != null) {
        check.accessAny(file, bits);
      }
    }
  }

  private @Nullable FileId fileOf(ChunkId chunk) {
    ChunkRow row = new ChunkIndex(rows).row(chunk);
    // A fragment names the root directory, whose permissions must not grant access to it.
    return row == null || row.isFragment() ? null : new ChunkIndex(rows).fileOfWriters(row);
  }

  private @Nullable Failed denial() {
    Refused refusal = check.refusal();
    return refusal == null ? null : ReplyFactory.failed(refusal);
  }
}
