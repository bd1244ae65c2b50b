package io.oncefs.master.core.operations;

import io.oncefs.common.FileId;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.rows.Counters.Counter;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileChange.Clone;
import io.oncefs.protocol.FileChange.CreateWithMode;
import io.oncefs.protocol.FileChange.PutFile;
import io.oncefs.protocol.MasterRequest.Change;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileProperties.Saved;
import io.oncefs.protocol.security.CopyLimit;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Gives an owner, a group and a mode to the files and directories that a change has created. */
final class NewFileOwners {
  private NewFileOwners() {}

  /**
   * The group is that of the parent directory, as in HDFS. Without a user, so is the owner. A clone
   * gets the mode of its source within the {@link CopyLimit}. A snapshot or a put that replaces a
   * file has set its permissions already.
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
        FileRow source = context.walk(clone.source()).deepest();
        fresh = new Permission(fresh.owner(), fresh.group(), index.of(source).mode());
        if (context.counters().supports(FeatureLevel.V12)) {
          fresh = fresh.limitedBy(index.limitOfCopy(source, new FilePath(clone.path()), user));
        }
      } else if (change instanceof PutFile put && !row.directory()) {
        fresh = fresh.without(put.umask());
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
  static void takeOver(FileRow file, FileRow replaced, int umask, OperationContext context) {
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
    context
        .namespace()
        .set(NamespaceTables.PERMISSIONS, file.id(), taken.limitedBy(wanted).without(umask));
  }

  /**
   * Narrows the top of a new snapshot, so that it lets in only those who could reach its source. It
   * saves the original permission for a restore.
   */
  static void limitSnapshot(FileRow top, Permission limit, OperationContext context) {
    PermissionIndex index = new PermissionIndex(context.namespace().tables()::table);
    if (context.counters().supports(FeatureLevel.V12) && !limit.equals(index.of(top))) {
      Saved saved =
          Objects.requireNonNull(
              context.namespace().tables().table(NamespaceTables.SAVED_PROPERTIES).get(top.id()));
      context
          .namespace()
          .set(NamespaceTables.SAVED_PROPERTIES, top.id(), saved.withPermission(index.of(top)));
      context.namespace().set(NamespaceTables.PERMISSIONS, top.id(), limit);
    }
  }

  /** Closes an empty file to those who cannot read the sources whose bytes it gets. */
  static void limitConcat(
      FileRow target, String path, List<FileRow> sources, OperationContext context) {
    if (!context.counters().supports(FeatureLevel.V12) || target.sealedLength() > 0) {
      return;
    }
    PermissionIndex index = new PermissionIndex(context.namespace().tables()::table);
    Permission before = index.of(target);
    Permission narrowed = before;
    for (FileRow source : sources) {
      Permission limit = index.limitOfCopy(source, new FilePath(path), context.user());
      narrowed =
          narrowed.without(
              CopyLimit.umaskOf(
                  new Permission("", before.group(), Permission.MODE_MAX).limitedBy(limit).mode(),
                  false));
    }
    if (!narrowed.equals(before)) {
      context.namespace().set(NamespaceTables.PERMISSIONS, target.id(), narrowed);
    }
  }

  private static Permission ofNew(FileRow row, @Nullable User user, PermissionIndex index) {
    FileId parent = row.parent();
    Permission above = parent == null ? null : index.stored(parent);
    String owner = user != null ? user.name() : above != null ? above.owner() : "";
    return Permission.ofNew(owner, above == null ? "" : above.group(), row.directory());
  }
}
