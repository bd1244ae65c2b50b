package io.oncefs.master.core.operations;

import io.oncefs.common.Limits;
import io.oncefs.master.core.access.PermissionIndex;
import io.oncefs.master.core.feed.Feeds;
import io.oncefs.master.core.namespace.Namespace;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.PathWalk;
import io.oncefs.master.model.FileOptionRules;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.Stamp;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.RetentionRow;
import io.oncefs.protocol.FileChange.SetFeed;
import io.oncefs.protocol.FileChange.SetModified;
import io.oncefs.protocol.FileChange.SetPermission;
import io.oncefs.protocol.FileChange.SetQuota;
import io.oncefs.protocol.FileChange.SetReplication;
import io.oncefs.protocol.FileChange.SetRetention;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest.Touch;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.FileOptions;
import io.oncefs.protocol.file.FileProperties.Quota;
import io.oncefs.protocol.file.FileProperties.Retention;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies the changes to one property of a file or directory. */
final class PropertyOperations {
  private PropertyOperations() {}

  /** Enables or disables the change feed of a directory. */
  static final class ChangeFeed implements PathOperation<SetFeed> {
    @Override
    public List<Removal> removes(SetFeed change) {
      return List.of();
    }

    @Override
    public SetFeed withDefaults(SetFeed change, FileOptions defaults) {
      Retention retention = change.retention();
      return retention == null || retention.maxBytes() != 0
          ? change
          : new SetFeed(
              change.request(),
              change.path(),
              new Retention(retention.maxAgeMillis(), SetFeed.DEFAULT_RETENTION.maxBytes()));
    }

    @Override
    public @Nullable String problemWith(SetFeed change) {
      Retention retention = change.retention();
      return retention != null && (retention.maxAgeMillis() < 0 || retention.maxBytes() < 0)
          ? "the age and size of a feed must not be negative"
          : null;
    }

    @Override
    public Result apply(SetFeed change, FileRow found, OperationContext context, Stamp now) {
      if (!found.directory()) {
        return new Refused(Code.NOT_A_DIRECTORY, change.path() + " is a file, not a directory");
      }
      Feeds feeds = new Feeds(context.namespace().tables());
      Retention retention = change.retention();
      if (retention == null) {
        feeds.disable(found.id());
      } else if (!feeds.enable(found.id(), retention, now.wallMillis())) {
        return Feeds.TOO_MANY;
      }
      return OperationContext.status(change.path(), found);
    }
  }

  /**
   * Sets or removes the quota of a directory, after counting its tree. A tree may already exceed
   * its new quota.
   */
  static final class ChangeQuota implements PathOperation<SetQuota> {
    @Override
    public List<Removal> removes(SetQuota change) {
      return List.of();
    }

    @Override
    public @Nullable String problemWith(SetQuota change) {
      Quota quota = change.quota();
      return quota != null && (quota.names() < 0 || quota.bytes() < 0)
          ? "a quota must not be negative"
          : null;
    }

    @Override
    public Result apply(SetQuota change, FileRow directory, OperationContext context, Stamp now) {
      if (!directory.directory()) {
        return new Refused(Code.NOT_A_DIRECTORY, change.path() + " is a file, not a directory");
      }
      if (change.quota() != null && context.namespace().usage().count(directory) == null) {
        return Result.Blocked.COUNTING;
      }
      context.namespace().set(NamespaceTables.QUOTAS, directory.id(), change.quota());
      return OperationContext.status(change.path(), directory);
    }
  }

  /**
   * Changes the replication of a file. The leader then adds or removes replicas of its sealed
   * chunks.
   */
  static final class ChangeReplication implements PathOperation<SetReplication> {
    @Override
    public List<Removal> removes(SetReplication change) {
      return List.of(
          new Removal.Replicas(change.path(), change.replication(), change.minimumReplicas()));
    }

    @Override
    public SetReplication withDefaults(SetReplication change, FileOptions defaults) {
      FileOptions options =
          FileOptionRules.complete(
              new FileOptions(change.replication(), change.minimumReplicas(), 0), defaults);
      return new SetReplication(
          change.request(), change.path(), change.replication(), options.minimumReplicas());
    }

    @Override
    public boolean needsFile() {
      return true;
    }

    @Override
    public @Nullable String problemWith(SetReplication change) {
      return FileOptionRules.problemWith(
          new FileOptions(change.replication(), change.minimumReplicas(), Limits.CHUNK_BYTES_MIN));
    }

    @Override
    public Result apply(SetReplication change, FileRow file, OperationContext context, Stamp now) {
      FileOptions options =
          new FileOptions(
              change.replication(), change.minimumReplicas(), file.options().chunkBytes());
      if (options.equals(file.options())) {
        return OperationContext.status(change.path(), file);
      }
      if (file.chunks() > Limits.EXTENTS_PER_CHANGE_MAX) {
        return OperationContext.tooManyExtents("trim the file first");
      }
      Result blocked = OperationContext.sealFirst(List.of(file));
      if (blocked != null) {
        return blocked;
      }
      return OperationContext.status(change.path(), context.extents().setOptions(file, options));
    }
  }

  /**
   * Sets or removes the retention of a file or directory. The leader enforces it in the background.
   */
  static final class ChangeRetention implements PathOperation<SetRetention> {
    @Override
    public List<Removal> removes(SetRetention change) {
      return List.of();
    }

    @Override
    public @Nullable String problemWith(SetRetention change) {
      Retention retention = change.retention();
      if (retention == null) {
        return null;
      } else if (retention.maxAgeMillis() < 0 || retention.maxBytes() < 0) {
        return "the age and size of a retention must not be negative";
      }
      return retention.deletesEmptied() && retention.maxAgeMillis() == 0
          ? "only a retention with a maximum age can delete emptied files"
          : null;
    }

    @Override
    public Result apply(SetRetention change, FileRow found, OperationContext context, Stamp now) {
      Retention retention = change.retention();
      // The source of a mirror may have a higher level.
      if (retention != null && !context.counters().supports(FeatureLevel.V11)) {
        retention = retention.limits();
      }
      context
          .namespace()
          .set(
              NamespaceTables.RETENTION,
              found.id(),
              retention == null ? null : new RetentionRow(retention, now.clusterTimeMillis()));
      if (context.counters().supports(FeatureLevel.V3)) {
        User user = context.user();
        boolean limited = retention != null && user != null && !user.superuser();
        context.namespace().set(NamespaceTables.RETENTION_USERS, found.id(), limited ? user : null);
      }
      if (context.counters().supports(FeatureLevel.V12)) {
        context.namespace().set(NamespaceTables.RETENTIONS_PAUSED, found.id(), null);
      }
      return OperationContext.status(change.path(), found);
    }
  }

  /** Changes the owner, the group or the mode of a file or directory. */
  static final class ChangePermission implements PathOperation<SetPermission> {
    @Override
    public List<Removal> removes(SetPermission change) {
      return List.of();
    }

    @Override
    public @Nullable String problemWith(SetPermission change) {
      if (change.mode() < SetPermission.SAME_MODE || change.mode() > Permission.MODE_MAX) {
        return "a mode is between 0 and 1777 (octal)";
      }
      try {
        Stream.of(change.owner(), change.group())
            .filter(each -> !each.isEmpty())
            .forEach(each -> User.checkName("user or group", each));
        return null;
      } catch (IllegalArgumentException invalid) {
        return invalid.getMessage();
      }
    }

    @Override
    public Result apply(SetPermission change, FileRow found, OperationContext context, Stamp now) {
      context.counters().raiseTo(FeatureLevel.V3);
      Permission before = new PermissionIndex(context.namespace().tables()::table).of(found);
      Permission after =
          new Permission(
              change.owner().isEmpty() ? before.owner() : change.owner(),
              change.group().isEmpty() ? before.group() : change.group(),
              change.mode() == SetPermission.SAME_MODE ? before.mode() : change.mode());
      context.namespace().set(NamespaceTables.PERMISSIONS, found.id(), after);
      return OperationContext.status(change.path(), found);
    }
  }

  /**
   * Sets the modification time. An open tail is sealed first, because its seal would change the
   * time again.
   */
  static final class ChangeModified implements PathOperation<SetModified> {
    @Override
    public List<Removal> removes(SetModified change) {
      return List.of();
    }

    @Override
    public Result apply(SetModified change, FileRow found, OperationContext context, Stamp now) {
      Result blocked = OperationContext.sealFirst(List.of(found));
      if (blocked != null) {
        return blocked;
      }
      FileRow modified = found.modified(change.millis());
      context.namespace().put(modified);
      return OperationContext.status(change.path(), modified);
    }
  }

  /** Sets the modification time of a file or directory. */
  static final class TouchEntry implements NamespaceOperation<Touch> {
    @Override
    public List<Removal> removes(Touch change) {
      return List.of();
    }

    @Override
    public List<String> paths(Touch change) {
      return List.of(change.path());
    }

    @Override
    public Result apply(Touch change, OperationContext context, Stamp now) {
      Namespace namespace = context.namespace();
      FilePath path = new FilePath(change.path());
      PathWalk walk = namespace.tree().walk(path);
      FileRow found = walk.found();
      if (found == null) {
        return walk.refusal();
      }
      FileRow touched = found.modified(now.wallMillis());
      namespace.put(touched);
      return Namespace.entry(path, touched);
    }
  }
}
