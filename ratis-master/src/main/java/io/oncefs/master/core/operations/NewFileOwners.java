package io.oncefs.master.core.operations;

import io.oncefs.common.FileId;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.model.FileRow;
import io.oncefs.protocol.FileChange.Clone;
import io.oncefs.protocol.MasterRequest.Change;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import org.jspecify.annotations.Nullable;

/** Gives an owner, a group and a mode to the files and directories that a change has created. */
final class NewFileOwners {
  private NewFileOwners() {}

  /**
   * The group is that of the parent directory, as in HDFS. Without a user, so is the owner. A clone
   * keeps the mode of its source, and a snapshot has copied its permissions already.
   *
   * @param firstId the next file id before the change
   */
  static void assign(Change change, @Nullable User user, long firstId, OperationContext context) {
    Namespace namespace = context.namespace();
    PermissionIndex index = new PermissionIndex(namespace.tables()::table);
    for (long id = firstId; id < context.counters().get(Counter.NEXT_FILE); id++) {
      FileRow row = namespace.tree().row(new FileId(id));
      if (row == null || row.isInSnapshot()) {
        continue;
      }
      FileId parent = row.parent();
      Permission above = parent == null ? null : index.stored(parent);
      String owner = user != null ? user.name() : above != null ? above.owner() : "";
      Permission fresh =
          Permission.ofNew(owner, above == null ? "" : above.group(), row.directory());
      if (change instanceof Clone clone) {
        int mode = index.of(context.walk(clone.source()).deepest()).mode();
        fresh = new Permission(fresh.owner(), fresh.group(), mode);
      }
      if (!fresh.equals(index.of(row))) {
        namespace.set(NamespaceTables.PERMISSIONS, row.id(), fresh);
      }
    }
  }
}
