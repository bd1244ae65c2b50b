package io.oncefs.master.core.operations;

import io.oncefs.master.core.access.AccessCheck;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.MasterRequest.Change;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.security.User;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the changes that are safe only from feature level 12 on. Below it, masters of the
 * previous release may apply the same log, so the leader must keep such changes out of it.
 */
public final class PrematureChanges {
  private final RowSource rows;
  private final FileTree tree;
  private final SourceKeys keys;

  private PrematureChanges(RowSource rows) {
    this.rows = rows;
    this.tree = new FileTree(rows);
    this.keys = new SourceKeys(rows);
  }

  /** Returns whether {@link #problemWith} can refuse this kind of change. */
  public static boolean concerns(Change change) {
    return change instanceof FileChange.CreateSnapshot
        || change instanceof FileChange.Concat
        || change instanceof FileChange.ReplaceIf
        || change instanceof MasterRequest.Rename
        || (change instanceof FileChange.PutFile put && put.umask() != 0);
  }

  /** Says why a valid change must wait for the raise, or returns null. */
  public static @Nullable String problemWith(RowSource rows, Change change, @Nullable User user) {
    if (Counters.level(rows).includes(FeatureLevel.V12)) {
      return null;
    }
    String danger = new PrematureChanges(rows).dangerOf(change, user);
    return danger == null ? null : danger + "; first run `oncefs feature-level raise`";
  }

  private @Nullable String dangerOf(Change change, @Nullable User user) {
    List<String> paths = NamespaceOperations.paths(change);
    if (change instanceof FileChange.PutFile) {
      return "a put with a umask needs feature level 12";
    } else if (!canReach(paths, user)) {
      // The change is refused for that reason, which tells the user less.
      return null;
    } else if (change instanceof FileChange.Concat) {
      return keys.exposureOf(change, user) == null ? null : "the concat would decrypt its sources";
    }
    FileRow source = tree.walk(new FilePath(paths.get(0))).found();
    FilePath target = new FilePath(paths.get(1));
    if (source == null) {
      return null;
    } else if (change instanceof FileChange.CreateSnapshot) {
      PermissionIndex index = new PermissionIndex(rows);
      return user == null || index.limitOfCopy(source, target, user).equals(index.of(source))
          ? null
          : "more users could reach the snapshot than its source";
    }
    return !SourceKeys.isStaged(paths.get(0))
            && rows.rows(NamespaceTables.KEEPS_KEY).get(source.id()) == null
            && rows.rows(NamespaceTables.POLICIES).get(source.id()) == null
            && new PropertyIndex(rows).encryptingPolicy(source) != null
            && keys.isInClearTier(tree.walk(target).deepest())
        ? "the move would store encrypted data in a tier without its key"
        : null;
  }

  private boolean canReach(List<String> paths, @Nullable User user) {
    if (user == null) {
      return true;
    }
    AccessCheck check = new AccessCheck(rows, user);
    paths.forEach(check::traverse);
    return check.refusal() == null;
  }
}
