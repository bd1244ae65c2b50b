package io.oncefs.master.core.operations;

import io.oncefs.master.core.namespace.PathWalk;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileChange;
import java.util.List;

/** An operation on a file or directory that must exist at the path of the change. */
interface PathOperation<C extends FileChange> extends NamespaceOperation<C> {
  @Override
  default List<String> paths(C change) {
    return List.of(change.path());
  }

  /** Returns whether a directory at the path is refused. */
  default boolean needsFile() {
    return false;
  }

  @Override
  default Result apply(C change, OperationContext context, Stamp now) {
    PathWalk walk = context.walk(change.path());
    Refused refusal =
        needsFile() || walk.found() == null ? OperationContext.unlessFile(walk) : null;
    return refusal != null ? refusal : apply(change, walk.deepest(), context, now);
  }

  /**
   * Applies the change to what was found. It must be deterministic, and change nothing if it
   * refuses.
   */
  Result apply(C change, FileRow found, OperationContext context, Stamp now);
}
