package io.oncefs.master.core.operations;

import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.PathWalk;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileChange.CreateSnapshot;
import io.oncefs.protocol.FileChange.DeleteSnapshot;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.security.Permission;
import java.util.List;

/** Applies the creation and the deletion of snapshots. */
final class SnapshotOperations {
  private SnapshotOperations() {}

  /** Starts a snapshot of a directory tree, which {@link SnapshotBuilder} completes. */
  static final class Create implements NamespaceOperation<CreateSnapshot> {
    @Override
    public List<Removal> removes(CreateSnapshot change) {
      return List.of();
    }

    @Override
    public List<String> paths(CreateSnapshot change) {
      return List.of(change.source(), change.path());
    }

    @Override
    public List<String> modifiedPaths(CreateSnapshot change) {
      return List.of(change.path());
    }

    @Override
    public Result apply(CreateSnapshot change, OperationContext context, Stamp now) {
      PathWalk from = context.walk(change.source());
      FileRow source = from.found();
      if (source == null) {
        return from.refusal();
      }
      if (!source.directory()) {
        return new Refused(
            Code.NOT_A_DIRECTORY,
            change.source() + " is a file, not a directory; clone it instead");
      }
      if (source.isInSnapshot()) {
        return new Refused(Code.INVALID, change.source() + " is in a snapshot already");
      }
      Namespace namespace = context.namespace();
      PathWalk to = context.walk(change.path());
      Result refusal = OperationContext.unlessFree(to);
      if (refusal == null && context.snapshots().progress().building() != null) {
        refusal =
            new Refused(
                Code.UNAVAILABLE,
                "another snapshot is still being created; see `oncefs snapshot ls`");
      }
      if (refusal == null) {
        refusal = namespace.pathLimits().refusal(source, from.path(), to.path());
      }
      if (refusal == null) {
        refusal = namespace.admit(source, to.deepest(), to.path().name(), List.of());
      }
      if (refusal != null) {
        return refusal;
      }
      // Checking the path limits may have corrected the rows.
      FileTree tree = namespace.tree();
      Permission limit =
          new PermissionIndex(namespace.tables()::table)
              .limitOfCopy(source, to.path(), context.user());
      FileRow top =
          context
              .snapshots()
              .begin(
                  tree.existing(source.id()),
                  change.source(),
                  tree.existing(to.deepest().id()),
                  to.path().name(),
                  now.wallMillis());
      NewFileOwners.limitSnapshot(top, limit, context);
      return OperationContext.status(change.path(), top);
    }
  }

  /** Removes a snapshot without the trash. Its rows and chunks are released in the background. */
  static final class Delete implements PathOperation<DeleteSnapshot> {
    @Override
    public List<Removal> removes(DeleteSnapshot change) {
      return List.of(new Removal.Entry("delete", change.path(), true, null));
    }

    @Override
    public List<String> modifiedPaths(DeleteSnapshot change) {
      return List.of();
    }

    @Override
    public Result apply(DeleteSnapshot change, FileRow root, OperationContext context, Stamp now) {
      Namespace namespace = context.namespace();
      if (!root.isInSnapshot()
          || namespace.tree().existing(Namespace.parentOf(root)).isInSnapshot()) {
        return new Refused(
            Code.INVALID, change.path() + " is not a snapshot; see `oncefs snapshot ls`");
      }
      namespace.set(NamespaceTables.SNAPSHOTS, root.id(), null);
      namespace.destroy(root, now.wallMillis());
      return new Result.Deleted();
    }
  }
}
