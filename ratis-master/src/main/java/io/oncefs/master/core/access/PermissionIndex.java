package io.oncefs.master.core.access;

import io.oncefs.common.FileId;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.PathWalk;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.TrashRow;
import io.oncefs.protocol.security.CopyLimit;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the permissions of files, and says who can reach them. It changes nothing. */
public final class PermissionIndex {
  /** Trees that were deleted from deleted trees can lie deeper than any path. */
  private static final int STEPS_MAX = 4_096;

  private final RowSource rows;
  private final FileTree tree;

  public PermissionIndex(RowSource rows) {
    this.rows = rows;
    this.tree = new FileTree(rows);
  }

  public FileTree tree() {
    return tree;
  }

  /** Returns the stored permission, or null for something that was created without an identity. */
  public @Nullable Permission stored(FileId id) {
    return rows.rows(NamespaceTables.PERMISSIONS).get(id);
  }

  public Permission of(FileRow row) {
    Permission stored = stored(row.id());
    return stored != null ? stored : Permission.ofNew("", "", row.directory());
  }

  /**
   * Whether the user may traverse every directory above the row. In the trash, those are the
   * directories that it was deleted from. If they are gone, only the owner of the deleted tree may.
   */
  public boolean canReach(User user, FileRow row) {
    FileRow at = row;
    for (int steps = 0; !user.superuser() && !at.id().equals(FileRow.ROOT); steps++) {
      if (steps == STEPS_MAX) {
        return false;
      }
      FileRow above = above(at);
      if (above == null) {
        return of(at).isOwnedBy(user);
      }
      if (!of(above).allows(user, Permission.TRAVERSE)) {
        return false;
      }
      at = above;
    }
    return true;
  }

  /**
   * Whether the user could learn of the row without guessing a name. That is so if listings lead to
   * it from the root, from something that the user owns, or from something that it has found. In a
   * deleted tree they lead only from what it owns.
   */
  public boolean canFind(User user, FileRow row, Predicate<FileId> found) {
    List<FileRow> lineage = tree.lineage(row);
    boolean deleted = !lineage.get(lineage.size() - 1).id().equals(FileRow.ROOT);
    for (FileRow each : lineage) {
      Permission permission = of(each);
      if (permission.isOwnedBy(user)) {
        return true;
      } else if (!each.id().equals(row.id()) && !permission.allows(user, Permission.READ)) {
        return false;
      } else if (!deleted && found.test(each.id())) {
        return true;
      }
    }
    return !deleted;
  }

  /** Whether the user may see and restore something in the trash. */
  public boolean controlsDeleted(User user, FileRow top) {
    FileRow from = above(top);
    return canReach(user, top)
        && (of(top).isOwnedBy(user) || (from != null && canRemove(user, from, top)));
  }

  /** Whether the directory's mode lets the user remove this entry from it. */
  boolean canRemove(User user, FileRow directory, FileRow entry) {
    Permission permission = of(directory);
    return permission.allows(user, Permission.WRITE | Permission.TRAVERSE)
        && (!permission.isSticky() || permission.isOwnedBy(user) || of(entry).isOwnedBy(user));
  }

  /** Returns what a deletion put into the trash, or null if it is not there any more. */
  public @Nullable FileRow deleted(long number) {
    TrashRow deletion = rows.rows(NamespaceTables.TRASH).get(number);
    return deletion == null ? null : tree.row(deletion.file());
  }

  private @Nullable FileRow above(FileRow row) {
    FileId parent = row.parent();
    if (parent == null) {
      parent = rows.rows(NamespaceTables.DELETED_FROM).get(row.id());
    }
    return parent == null ? null : tree.row(parent);
  }

  /** Returns the {@link CopyLimit} for a copy of a row at a path, which need not exist. */
  public Permission limitOfCopy(FileRow source, FilePath to, @Nullable User copier) {
    PathWalk target = tree.walk(to);
    return CopyLimit.of(
        of(source),
        tree.lineage(source).stream().skip(1).map(this::of).toList(),
        tree.lineage(target.deepest()).stream()
            .skip(target.found() == null ? 0 : 1)
            .filter(FileRow::directory)
            .map(this::of)
            .toList(),
        copier == null ? "" : copier.name());
  }
}
