package io.oncefs.master.core.operations;

import io.oncefs.common.FileId;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileChange.Clone;
import io.oncefs.protocol.FileChange.CreateWithMode;
import io.oncefs.protocol.FileChange.PutFile;
import io.oncefs.protocol.MasterRequest.Change;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import org.jspecify.annotations.Nullable;

/** Gives an owner, a group and a mode to the files and directories that a change has created. */
final class NewFileOwners {
  private NewFileOwners() {}

  /**
   * The group is that of the parent directory, as in HDFS. Without a user, so is the owner. A clone
   * keeps the mode of its source, and a snapshot or a put that replaces a file has set its
   * permissions already.
   *
   * @param firstId the next file id before the change
   */
  static void assign(Change change, @Nullable User user, long firstId, OperationContext context) {
    Namespace namespace = context.namespace();
    PermissionIndex index = new PermissionIndex(namespace.tables()::table);
    for (long id = firstId; id < context.counters().get(Counter.NEXT_FILE); id++) {
      FileRow row = namespace.tree().row(new FileId(id));
      if (row == null
          || row.isInSnapshot()
          || (change instanceof PutFile && index.stored(row.id()) != null)) {
        continue;
      }
      Permission fresh = ofNew(row, user, index);
      if (change instanceof Clone clone) {
        int mode = index.of(context.walk(clone.source()).deepest()).mode();
        fresh = new Permission(fresh.owner(), fresh.group(), mode);
      } else if (change instanceof CreateWithMode create
          && row.id().equals(context.walk(create.path()).deepest().id())) {
        fresh = new Permission(fresh.owner(), fresh.group(), create.mode());
      }
      if (!fresh.equals(index.of(row))) {
        namespace.set(NamespaceTables.PERMISSIONS, row.id(), fresh);
      }
    }
  }

  /**
   * Gives a new file as much of the permissions of the one that it replaces as the user could set
   * afterwards, and nobody more access than before.
   */
  static void takeOver(FileRow file, FileRow replaced, OperationContext context) {
    User user = context.user();
    PermissionIndex index = new PermissionIndex(context.namespace().tables()::table);
    Permission fresh = ofNew(file, user, index);
    Permission wanted = index.of(replaced);
    boolean admin = user == null || user.superuser();
    boolean member = user != null && user.groups().contains(wanted.group());
    Permission taken =
        new Permission(
            admin && !wanted.owner().isEmpty() ? wanted.owner() : fresh.owner(),
            (admin || member) && !wanted.group().isEmpty() ? wanted.group() : fresh.group(),
            wanted.mode());
    context.namespace().set(NamespaceTables.PERMISSIONS, file.id(), taken.limitedBy(wanted));
  }

  private static Permission ofNew(FileRow row, @Nullable User user, PermissionIndex index) {
    FileId parent = row.parent();
    Permission above = parent == null ? null : index.stored(parent);
    String owner = user != null ? user.name() : above != null ? above.owner() : "";
    return Permission.ofNew(owner, above == null ? "" : above.group(), row.directory());
  }
}
