package io.oncefs.master.security;

import io.oncefs.common.ChunkId;
import io.oncefs.common.FileId;
import io.oncefs.common.RecentlyUsed;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.access.TokenTables;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.row.ChunkRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.IdReferences;
import io.oncefs.protocol.MasterReply;
import io.oncefs.protocol.MasterReply.Failed;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.security.FileHandle;
import io.oncefs.protocol.security.TokenKey;
import io.oncefs.protocol.security.User;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a user may name a file by its id, and issues the {@link FileHandle}s that prove
 * it. Ids are consecutive, so without this check they would lead past a directory that cannot be
 * listed, and into the trash. The file's permissions are checked elsewhere. Thread-safe.
 *
 * <p>A user may name what it has found by its path, what it owns, and what it could find by listing
 * directories from one of those or from the root. Listings do not count for a deleted file.
 */
final class IdAccess {
  private static final int LOOKUPS_MAX = 100_000;

  private record Lookup(String user, FileId file) {}

  /**
   * The HTTP routes of files and the commands that inspect chunks present no handles, so a master
   * remembers those that it issued.
   */
  private final Map<Lookup, Boolean> lookups = RecentlyUsed.map(LOOKUPS_MAX);

  /** Returns the reason why the user may not name the files of a request; null if it may. */
  @Nullable Failed refusal(
      RowSource rows, User user, List<FileHandle> handles, MasterRequest request) {
    PermissionIndex index = new PermissionIndex(rows);
    Set<FileId> proven = new HashSet<>();
    for (FileHandle each : handles) {
      if (isValid(rows, user, each)) {
        proven.add(each.file());
      }
    }
    Predicate<FileId> found =
        id -> proven.contains(id) || lookups.get(new Lookup(user.name(), id)) != null;
    for (FileId file : namedBy(rows, request)) {
      FileRow row = found.test(file) ? null : index.tree().row(file);
      if (row != null && !index.canFind(user, row, found)) {
        return new Failed(
            Failed.Code.PERMISSION_DENIED,
            "permission denied: "
                + user.name()
                + " needs rx on every directory above "
                + file
                + " to use it by its id; look it up by its path",
            file.value());
      }
    }
    return null;
  }

  private static boolean isValid(RowSource rows, User user, FileHandle handle) {
    if (TokenTables.keys(rows).stream().anyMatch(key -> handle.isSigned(user.name(), key))) {
      return true;
    }
    String path = new FileTree(rows).pathOf(handle.file());
    return path != null && handle.hasPath(path);
  }

  private static List<FileId> namedBy(RowSource rows, MasterRequest request) {
    ChunkId chunk = IdReferences.chunk(request);
    ChunkRow row = chunk == null ? null : new ChunkIndex(rows).row(chunk);
    return row == null
        ? IdReferences.files(request)
        : List.of(new ChunkIndex(rows).fileOfWriters(row));
  }

  /** Whether a lookup by path has found something that the user could not name by id before. */
  static boolean findsHiddenFile(
      RowSource rows, User user, MasterRequest request, MasterReply reply) {
    PermissionIndex index = new PermissionIndex(rows);
    FileRow row = null;
    if (request instanceof MasterRequest.Stat && reply instanceof MasterReply.Status one) {
      row = index.tree().row(one.status().file());
    } else if (request instanceof MasterRequest.ListDirectory list
        && reply instanceof MasterReply.Page) {
      row = index.tree().walk(new FilePath(list.path())).found();
    }
    return row != null && !index.canFind(user, row, id -> false);
  }

  /** Returns the handle that goes with the reply to a permitted request; null if there is none. */
  @Nullable FileHandle issue(RowSource rows, User user, MasterRequest request, MasterReply reply) {
    FileTree tree = new FileTree(rows);
    if (reply instanceof MasterReply.Status one) {
      return issue(rows, user, one.status().file(), one.status().path());
    } else if (reply instanceof MasterReply.Page
        && request instanceof MasterRequest.ListDirectory list) {
      FileRow directory = tree.walk(new FilePath(list.path())).found();
      return directory == null ? null : issue(rows, user, directory.id(), list.path());
    }
    List<FileId> named = namedBy(rows, request);
    return named.size() == 1 ? issue(rows, user, named.get(0), tree.pathOf(named.get(0))) : null;
  }

  private FileHandle issue(RowSource rows, User user, FileId file, @Nullable String path) {
    lookups.put(new Lookup(user.name(), file), true);
    List<TokenKey> keys = TokenTables.keys(rows);
    return FileHandle.of(
        file, path, user.name(), keys.isEmpty() ? null : keys.get(keys.size() - 1));
  }
}
