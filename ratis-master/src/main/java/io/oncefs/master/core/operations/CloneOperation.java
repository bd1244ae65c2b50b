package io.oncefs.master.core.operations;

import io.oncefs.common.Limits;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.PathWalk;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileChange.Clone;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import java.util.List;

/**
 * Creates a file that shares the chunks of another, and can be appended to. The clone of a file in
 * a snapshot continues that file's writers, if the user could list them there. Any other clone has
 * none.
 */
final class CloneOperation implements NamespaceOperation<Clone> {
  @Override
  public List<Removal> removes(Clone change) {
    return List.of();
  }

  @Override
  public List<String> paths(Clone change) {
    return List.of(change.source(), change.path());
  }

  @Override
  public List<String> modifiedPaths(Clone change) {
    return List.of(change.path());
  }

  @Override
  public Result apply(Clone change, OperationContext context, Stamp now) {
    PathWalk from = context.walk(change.source());
    PathWalk to = context.walk(change.path());
    FileRow source = from.deepest();
    Result refusal = context.snapshots().progress().refusalToRead(source, change.source());
    if (refusal == null) {
      refusal = OperationContext.unlessFile(from);
    }
    if (refusal == null) {
      refusal = OperationContext.unlessFree(to);
    }
    if (refusal == null && source.chunks() > Limits.EXTENTS_PER_CHANGE_MAX) {
      refusal = OperationContext.tooManyExtents("take a snapshot of the file's directory instead");
    }
    if (refusal == null) {
      refusal = OperationContext.sealFirst(List.of(source));
    }
    Namespace namespace = context.namespace();
    if (refusal == null) {
      refusal = namespace.admit(source, to.deepest(), to.path().name(), List.of());
    }
    if (refusal != null) {
      return refusal;
    }
    FileRow clone =
        namespace.addChild(
            to.deepest(), to.path().name(), false, source.options(), now.wallMillis());
    namespace.setAttributes(clone.id(), namespace.properties().attributes(source.id()));
    namespace.recordArrival(null, clone);
    return OperationContext.status(
        change.path(),
        source.isInSnapshot()
                && context.counters().supports(FeatureLevel.V12)
                && maySeeWriters(source, context)
            ? context.extents().reinstate(source, clone)
            : context.extents().copy(source, clone));
  }

  private static boolean maySeeWriters(FileRow source, OperationContext context) {
    User user = context.user();
    Permission permission = new PermissionIndex(context.namespace().tables()::table).of(source);
    return user == null || permission.isOwnedBy(user) || permission.allows(user, Permission.WRITE);
  }
}
