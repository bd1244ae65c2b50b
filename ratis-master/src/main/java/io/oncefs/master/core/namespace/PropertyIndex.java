package io.oncefs.master.core.namespace;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.core.rows.Counters;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.CopyRow;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.RetentionRow;
import io.oncefs.master.model.row.SnapshotRow;
import io.oncefs.master.model.row.UsageRow;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.cluster.FeatureLevel;
import io.oncefs.protocol.file.EntryState;
import io.oncefs.protocol.file.FileProperties;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.file.FileProperties.Quota;
import io.oncefs.protocol.file.FileProperties.Saved;
import io.oncefs.protocol.file.FileProperties.Usage;
import io.oncefs.protocol.file.FileStatus.Access;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the attributes, retention, storage policies and quotas of files and directories. */
public final class PropertyIndex {
  private final RowSource source;
  private final FileTree tree;

  public PropertyIndex(RowSource source) {
    this.source = source;
    this.tree = new FileTree(source);
  }

  /** A retention, and the file or directory that it is set on. */
  public record AppliedRetention(FileId setOn, RetentionRow row) {}

  /** Usage that a change would add to a directory, or remove from it if it is negative. */
  public record Charge(FileRow directory, Usage usage) {}

  public List<Attribute> attributes(FileId id) {
    return Objects.requireNonNullElse(source.rows(NamespaceTables.ATTRIBUTES).get(id), List.of());
  }

  /**
   * Returns the nearest retention at or above a row that applies to it. None applies in a snapshot,
   * a mirror, or diverged data that is not locked.
   *
   * <p>A user's retention applies to what that user could trim. To another user's file it applies
   * only if it keeps no more than the nearest retention of an administrator. Below feature level 4,
   * the nearest retention hides those above it even where it does not apply. It still hides {@link
   * PausedRetentions}.
   */
  public @Nullable AppliedRetention retention(FileRow row) {
    List<FileRow> holders = new ArrayList<>();
    for (FileRow each : row.isInSnapshot() ? List.<FileRow>of() : tree.lineage(row)) {
      if (source.rows(NamespaceTables.RETENTION).get(each.id()) != null) {
        holders.add(each);
      }
    }
    MirrorIndex mirrors = new MirrorIndex(source);
    if (holders.isEmpty() || mirrors.enclosing(row) != null) {
      return null;
    } else if (mirrors.isDiverged(row)) {
      return retentionOfDiverged(row);
    } else if (!Counters.level(source).includes(FeatureLevel.V4)
        || PausedRetentions.isAnyPaused(source, holders)) {
      return covers(holders.get(0), row) ? retentionOn(holders.get(0)) : null;
    }
    AppliedRetention imposed =
        holders.stream()
            .filter(each -> hasAdministratorsRetention(each.id()))
            .findFirst()
            .map(this::retentionOn)
            .orElse(null);
    for (FileRow each : holders) {
      User user = source.rows(NamespaceTables.RETENTION_USERS).get(each.id());
      AppliedRetention own = retentionOn(each);
      if (user == null
          || (covers(each, row)
              && (imposed == null
                  || permissionOf(row).isOwnedBy(user)
                  || keepsNoMore(own.row().retention(), imposed.row().retention())))) {
        return own;
      }
    }
    return null;
  }

  /**
   * Only retention can empty locked data. So in diverged data, a retention applies that an
   * administrator has set on the directory of the whole reversal.
   */
  private @Nullable AppliedRetention retentionOfDiverged(FileRow row) {
    List<FileRow> lineage = tree.lineage(row);
    FileRow top = lineage.size() < 3 ? null : lineage.get(lineage.size() - 3);
    LockIndex locks = new LockIndex(source);
    boolean locked =
        row.directory() ? locks.anyOverlapping(row) != null : !locks.protecting(row).isEmpty();
    return top != null && locked && hasAdministratorsRetention(top.id()) ? retentionOn(top) : null;
  }

  /** Whether a retention keeps at least everything that the one which applies to a row keeps. */
  public boolean keepsAtLeastAsMuch(FileProperties.Retention retention, FileRow row) {
    AppliedRetention applied = retention(row);
    return keepsNoMore(
        applied == null ? new FileProperties.Retention(0, 0) : applied.row().retention(),
        retention);
  }

  /**
   * Returns the state of a directory for a copy that lacks the directories above it. The copy gets
   * the administrator's retention from there, because that also limits the users' retentions below.
   * If the directory's own retention keeps more, the copy is exempt instead.
   */
  public EntryState withInheritedRetention(FileRow directory, EntryState own) {
    FileProperties.Retention imposed = imposedOn(directory);
    if (imposed == null
        || (imposed.equals(FileProperties.Retention.FOREVER) && own.retention() != null)) {
      return own;
    }
    return keepsMoreThan(directory, imposed)
        ? own.exempt()
        : new EntryState(
            own.options(), own.permission(), own.attributes(), imposed, null, own.extras());
  }

  /**
   * Returns the state of a row for a copy of a directory above it. If that copy cannot have the
   * administrator's retention, a user's retention that this limits becomes an exemption.
   */
  public EntryState withinCopyOf(FileRow top, FileRow row, EntryState own) {
    FileProperties.Retention imposed =
        own.retentionUser() == null || row.id().equals(top.id()) ? null : imposedOn(top);
    return imposed != null && keepsMoreThan(top, imposed) && keepsMoreThan(row, imposed)
        ? own.exempt()
        : own;
  }

  /** Returns the administrator's retention at or above a directory, but not above a mirror. */
  private FileProperties.@Nullable Retention imposedOn(FileRow directory) {
    MirrorIndex.Enclosing mirror = new MirrorIndex(source).enclosing(directory);
    for (FileRow each : directory.isInSnapshot() ? List.<FileRow>of() : tree.lineage(directory)) {
      if (hasAdministratorsRetention(each.id())) {
        return PausedRetentions.isPaused(source, each.id())
            ? FileProperties.Retention.FOREVER
            : retentionOn(each).row().retention();
      } else if (mirror != null
          && each.id().equals(mirror.directory())
          && !mirror.row().stage().isSource()) {
        break;
      }
    }
    return null;
  }

  private boolean keepsMoreThan(FileRow row, FileProperties.Retention bounds) {
    RetentionRow own = source.rows(NamespaceTables.RETENTION).get(row.id());
    return own != null && !keepsNoMore(own.retention(), bounds);
  }

  /** Whether the row has a retention of its own that an administrator set. */
  public boolean hasAdministratorsRetention(FileId id) {
    return source.rows(NamespaceTables.RETENTION).get(id) != null
        && source.rows(NamespaceTables.RETENTION_USERS).get(id) == null;
  }

  private AppliedRetention retentionOn(FileRow holder) {
    return new AppliedRetention(
        holder.id(),
        Objects.requireNonNull(source.rows(NamespaceTables.RETENTION).get(holder.id())));
  }

  private static boolean keepsNoMore(
      FileProperties.Retention limits, FileProperties.Retention bounds) {
    return isWithin(limits.maxAgeMillis(), bounds.maxAgeMillis())
        && isWithin(limits.maxBytes(), bounds.maxBytes());
  }

  /** Compares two limits, of which 0 stands for none. */
  private static boolean isWithin(long limit, long bound) {
    return bound == 0 || (limit > 0 && limit <= bound);
  }

  private Permission permissionOf(FileRow row) {
    return Objects.requireNonNullElse(
        source.rows(NamespaceTables.PERMISSIONS).get(row.id()),
        Permission.ofNew("", "", row.directory()));
  }

  /** Whether the user who set the retention of {@code holder} could trim the row itself. */
  private boolean covers(FileRow holder, FileRow row) {
    User user = source.rows(NamespaceTables.RETENTION_USERS).get(holder.id());
    if (user == null) {
      return true;
    }
    for (FileRow each : tree.lineage(row)) {
      if (each.id().equals(holder.id())) {
        break;
      }
      Permission permission = permissionOf(each);
      int bits = each.directory() ? Permission.TRAVERSE : Permission.WRITE;
      if (!permission.isOwnedBy(user) && !permission.allows(user, bits)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the properties of a row that a mirror copies from feature level 9 on. */
  public EntryState.Extras extrasOf(FileRow row) {
    Policy unmet = source.rows(MirrorTables.UNMET_POLICIES).get(row.id());
    CopyRow copy = row.directory() ? null : source.rows(MirrorTables.COPIES).get(row.id());
    return new EntryState.Extras(
        row.directory() ? source.rows(NamespaceTables.QUOTAS).get(row.id()) : null,
        unmet != null ? unmet : source.rows(NamespaceTables.POLICIES).get(row.id()),
        row.isInSnapshot() ? snapshotEntry(row) : null,
        copy == null || new RevisionIndex(source).of(row).origin() == 0
            ? null
            : new EntryState.CopyOf(copy.mirror(), copy.source()));
  }

  private EntryState.InSnapshot snapshotEntry(FileRow row) {
    SnapshotRow top = source.rows(NamespaceTables.SNAPSHOTS).get(row.id());
    return new EntryState.InSnapshot(
        source.rows(NamespaceTables.SAVED_PROPERTIES).get(row.id()),
        top == null ? "" : top.source(),
        top == null ? 0 : top.createdMillis(),
        source.rows(NamespaceTables.SNAPSHOT_POLICIES).get(row.id()));
  }

  /**
   * Returns the state of a directory with the storage policy that it gets from above, if it has
   * none of its own.
   */
  public EntryState withInheritedPolicy(FileRow directory, EntryState own) {
    EntryState.Extras extras = own.extras();
    AppliedPolicy applied = policy(directory);
    return extras == null || extras.policy() != null || applied == null
        ? own
        : own.with(extras.with(applied.policy()));
  }

  /**
   * Returns the quota that limits a directory. One that a mirror has copied applies only after the
   * promotion, because the copy must take whatever its source has.
   */
  private @Nullable Quota enforcedQuota(FileId directory) {
    Quota quota = source.rows(NamespaceTables.QUOTAS).get(directory);
    MirrorIndex.Enclosing mirror =
        quota == null ? null : new MirrorIndex(source).enclosing(tree.existing(directory));
    boolean copied =
        mirror != null
            && (MirrorIndex.inherits(mirror.row()) || mirror.row().pairing().sourceMirror() != 0)
            && source.rows(MirrorTables.OWN_QUOTAS).get(directory) == null;
    return copied ? null : quota;
  }

  /** A storage policy, and the file or directory that it is set on. */
  public record AppliedPolicy(FileId setOn, Policy policy) {}

  /** Returns the nearest storage policy at or above a row, or null if there is none. */
  public @Nullable AppliedPolicy policy(FileRow row) {
    for (FileRow each : tree.lineage(row)) {
      Policy policy = source.rows(NamespaceTables.POLICIES).get(each.id());
      if (policy != null) {
        return new AppliedPolicy(each.id(), policy);
      }
    }
    return null;
  }

  /** Returns the policy that applies to a row if it has a key, and otherwise null. */
  public @Nullable Policy encryptingPolicy(FileRow row) {
    AppliedPolicy applied = policy(row);
    return applied == null || applied.policy().key().isEmpty() ? null : applied.policy();
  }

  /**
   * Returns the policy that applies to a row or, if the row is in a snapshot, the one that its
   * original had.
   */
  public @Nullable Policy originalPolicy(FileRow row) {
    if (!row.isInSnapshot()) {
      AppliedPolicy applied = policy(row);
      return applied == null ? null : applied.policy();
    }
    for (FileRow each : tree.lineage(row)) {
      Saved saved = source.rows(NamespaceTables.SAVED_PROPERTIES).get(each.id());
      Policy policy =
          saved == null || saved.policy() == null
              ? source.rows(NamespaceTables.SNAPSHOT_POLICIES).get(each.id())
              : saved.policy();
      if (policy != null) {
        return policy;
      }
    }
    return null;
  }

  /**
   * Whether the policy of a row was set before a metadata restore, so that the lost masters may
   * have changed it.
   */
  public boolean hasRestoredPolicy(FileRow row) {
    long restore = Counters.read(source, Counters.Counter.RESTORED_ATTEMPTS_TO);
    AppliedPolicy applied = restore == 0 ? null : policy(row);
    return applied != null
        && !Objects.equals(
            source.rows(NamespaceTables.POLICIES_SINCE_RESTORE).get(applied.setOn()), restore);
  }

  /** Returns what lies below a directory, or null if that is not counted. */
  public @Nullable Usage usage(FileId directory) {
    UsageRow row = source.rows(NamespaceTables.USAGE).get(directory);
    return row != null && row.isComplete() ? row.usage() : null;
  }

  public FileProperties of(FileRow row) {
    AppliedRetention retention = retention(row);
    AppliedPolicy policy = policy(row);
    return new FileProperties(
        attributes(row.id()),
        retention == null ? null : retention.row().retention(),
        retention == null ? "" : Objects.requireNonNullElse(tree.pathOf(retention.setOn()), ""),
        source.rows(NamespaceTables.QUOTAS).get(row.id()),
        usage(row.id()),
        row.isInSnapshot() ? saved(row) : null,
        policy == null ? null : policy.policy(),
        policy == null ? "" : Objects.requireNonNullElse(tree.pathOf(policy.setOn()), ""));
  }

  /** Returns what a snapshot of the row has to record. */
  public Saved toSave(FileRow row) {
    if (row.isInSnapshot()) {
      return Objects.requireNonNullElse(saved(row), Saved.NONE);
    }
    RetentionRow retention = source.rows(NamespaceTables.RETENTION).get(row.id());
    User user =
        retention == null ? null : source.rows(NamespaceTables.RETENTION_USERS).get(row.id());
    return new Saved(
        row.edits().access() == Access.FINISHED,
        retention == null ? null : retention.retention(),
        user == null ? "" : user.name(),
        source.rows(NamespaceTables.QUOTAS).get(row.id()),
        Counters.level(source).includes(FeatureLevel.V9)
            ? source.rows(NamespaceTables.POLICIES).get(row.id())
            : null,
        null);
  }

  /** Returns null if the row's snapshot was begun before feature level 4. */
  private @Nullable Saved saved(FileRow row) {
    Saved own = source.rows(NamespaceTables.SAVED_PROPERTIES).get(row.id());
    for (FileRow each : tree.lineage(row)) {
      if (source.rows(NamespaceTables.SNAPSHOTS).get(each.id()) != null
          && source.rows(NamespaceTables.SAVED_PROPERTIES).get(each.id()) != null) {
        return Objects.requireNonNullElse(own, Saved.NONE);
      }
    }
    return null;
  }

  /**
   * Returns whether a directory's own quota has no room for a name, or for a chunk of the smallest
   * size.
   */
  public boolean isFull(FileId directory) {
    Quota quota = enforcedQuota(directory);
    Usage used = usage(directory);
    return quota != null
        && used != null
        && (used.names() >= quota.names() || quota.bytes() - used.bytes() < Limits.CHUNK_BYTES_MIN);
  }

  /** Returns the least room that a byte quota above a file has, or {@link Quota#UNLIMITED}. */
  public long freeBytes(FileRow file) {
    long free = Quota.UNLIMITED;
    FileId parent = file.parent();
    if (parent != null && usage(parent) != null) {
      for (FileRow each : tree.lineage(tree.existing(parent))) {
        Quota quota = enforcedQuota(each.id());
        if (quota != null && quota.bytes() != Quota.UNLIMITED) {
          long used = Objects.requireNonNull(usage(each.id())).bytes();
          free = Math.min(free, Math.max(0, quota.bytes() - used));
        }
      }
    }
    return free;
  }

  /** Says which quota has no room for this many more bytes of the file; null if all have room. */
  public @Nullable Refused refusalToGrow(FileRow file, long bytes) {
    FileId parent = file.parent();
    return parent == null || usage(parent) == null
        ? null
        : refusal(List.of(new Charge(tree.existing(parent), new Usage(0, bytes))));
  }

  /**
   * Says which quota these charges together would exceed; null if none. A quota never refuses a
   * decrease.
   */
  public @Nullable Refused refusal(List<Charge> charges) {
    Map<FileId, Usage> added = new LinkedHashMap<>();
    for (Charge charge : charges) {
      if (usage(charge.directory().id()) != null) {
        tree.lineage(charge.directory())
            .forEach(each -> added.merge(each.id(), charge.usage(), Usage::plus));
      }
    }
    for (Map.Entry<FileId, Usage> each : added.entrySet()) {
      Quota quota = enforcedQuota(each.getKey());
      if (quota != null) {
        Usage used = Objects.requireNonNull(usage(each.getKey()));
        Usage more = each.getValue();
        if (more.names() > 0 && used.names() + more.names() > quota.names()) {
          return exceeded(each.getKey(), "names", quota.names(), used.names(), more.names());
        }
        if (more.bytes() > 0 && used.bytes() + more.bytes() > quota.bytes()) {
          return exceeded(each.getKey(), "bytes", quota.bytes(), used.bytes(), more.bytes());
        }
      }
    }
    return null;
  }

  private Refused exceeded(FileId directory, String unit, long quota, long used, long more) {
    return new Refused(
        Code.QUOTA_EXCEEDED,
        "the quota of "
            + tree.pathOf(directory)
            + " is "
            + quota
            + " "
            + unit
            + "; "
            + used
            + " are used, and this needs "
            + more
            + " more"
            + (unit.equals("bytes") ? " (an open chunk counts at its capacity)" : ""),
        quota);
  }
}
