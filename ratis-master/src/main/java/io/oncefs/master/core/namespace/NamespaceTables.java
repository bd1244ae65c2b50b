package io.oncefs.master.core.namespace;

import io.oncefs.common.FileId;
import io.oncefs.master.core.rows.Keys;
import io.oncefs.master.core.rows.Keys.Present;
import io.oncefs.master.log.codec.FileRowCodecs;
import io.oncefs.master.log.codec.RowCodecs;
import io.oncefs.master.log.codec.SecurityRowCodecs;
import io.oncefs.master.log.codec.TierCodecs;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.master.model.row.RetentionRow;
import io.oncefs.master.model.row.SalvageRow;
import io.oncefs.master.model.row.SnapshotRow;
import io.oncefs.master.model.row.TrashRow;
import io.oncefs.master.model.row.UsageRow;
import io.oncefs.master.tables.Codec;
import io.oncefs.master.tables.KeyCodecs;
import io.oncefs.master.tables.TableSpec;
import io.oncefs.protocol.file.FileProperties.Attribute;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.file.FileProperties.Quota;
import io.oncefs.protocol.file.FileProperties.Saved;
import io.oncefs.protocol.file.Revisions;
import io.oncefs.protocol.file.TreeLock;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import java.util.List;

/** Defines the tables of the namespace. */
public final class NamespaceTables {
  /** Every file and directory by id. The root has a row only after its first change. */
  public static final TableSpec<FileId, FileRow> FILES =
      new TableSpec<>("files", Keys.FILE, RowCodecs.FILE);

  /** Encodes a file id as a value. */
  public static final Codec<FileId> FILE_VALUE =
      new Codec<>() {
        @Override
        public byte[] encode(FileId value) {
          return Keys.FILE.encode(value);
        }

        @Override
        public FileId decode(byte[] bytes) {
          return Keys.FILE.decode(bytes);
        }
      };

  /** Directory entries, by parent id and name. Renaming a directory therefore moves one row. */
  public static final TableSpec<ChildKey, FileId> CHILDREN =
      new TableSpec<>(
          "children",
          KeyCodecs.pair(
              Keys.FILE, KeyCodecs.text(), ChildKey::new, ChildKey::parent, ChildKey::name),
          FILE_VALUE);

  /** Deletions that can be undone, by their sequence number. */
  public static final TableSpec<Long, TrashRow> TRASH =
      new TableSpec<>("trash", KeyCodecs.unsignedLong(), RowCodecs.TRASH);

  /** An index of {@link #TRASH} by the original path. */
  public static final TableSpec<TrashKey, Present> TRASH_BY_PATH =
      new TableSpec<>(
          "trash-by-path",
          KeyCodecs.pair(
              KeyCodecs.text(),
              KeyCodecs.unsignedLong(),
              TrashKey::new,
              TrashKey::path,
              TrashKey::number),
          Keys.PRESENT);

  /**
   * The roots of permanently deleted trees that wait to be reclaimed, with the wall-clock time of
   * the deletion.
   */
  public static final TableSpec<FileId, Long> DETACHED =
      new TableSpec<>("detached", Keys.FILE, Keys.NUMBER);

  /** The attributes of files and directories that have any, sorted by name. */
  public static final TableSpec<FileId, List<Attribute>> ATTRIBUTES =
      new TableSpec<>("attributes", Keys.FILE, FileRowCodecs.ATTRIBUTES);

  /** The retention of files and directories that have their own. */
  public static final TableSpec<FileId, RetentionRow> RETENTION =
      new TableSpec<>("retention", Keys.FILE, FileRowCodecs.RETENTION);

  /** The storage policies of files and directories that have their own. */
  public static final TableSpec<FileId, Policy> POLICIES =
      new TableSpec<>("policies", Keys.FILE, TierCodecs.POLICY);

  /**
   * For each policy that was set after a metadata restore, the counter {@code RESTORED_ATTEMPTS_TO}
   * at that time. Since feature level 9.
   */
  public static final TableSpec<FileId, Long> POLICIES_SINCE_RESTORE =
      new TableSpec<>("policies-since-restore", Keys.FILE, Keys.NUMBER);

  /**
   * The policy with a key that applied to a snapshot's source, by the snapshot's top directory.
   * Since feature level 9.
   */
  public static final TableSpec<FileId, Policy> SNAPSHOT_POLICIES =
      new TableSpec<>("snapshot-policies", Keys.FILE, TierCodecs.POLICY);

  /**
   * The copies that keep a key when they are moved. If such an entry has a policy of its own, the
   * masters have set it. Since feature level 10.
   */
  public static final TableSpec<FileId, Present> KEEPS_KEY =
      new TableSpec<>("keeps-key", Keys.FILE, Keys.PRESENT);

  /**
   * The policy with a key that applied to an entry of the trash when it was deleted. Since feature
   * level 10.
   */
  public static final TableSpec<FileId, Policy> TRASH_POLICIES =
      new TableSpec<>("trash-policies", Keys.FILE, TierCodecs.POLICY);

  /** The files that got bytes from lost masters' chunks, since feature level 9. */
  public static final TableSpec<FileId, SalvageRow> SALVAGED =
      new TableSpec<>("salvaged", Keys.FILE, FileRowCodecs.SALVAGE);

  /** The locks of directories, since feature level 10. Only {@link Namespace#setLock} writes it. */
  public static final TableSpec<FileId, TreeLock> LOCKS =
      new TableSpec<>("locks", Keys.FILE, FileRowCodecs.LOCK);

  /**
   * The cluster time at which an entry was moved or copied into a locked tree. Since feature level
   * 10.
   */
  public static final TableSpec<FileId, Long> LOCK_ARRIVALS =
      new TableSpec<>("lock-arrivals", Keys.FILE, Keys.NUMBER);

  /** The cluster time at which a directory's lock was last weakened. Since feature level 11. */
  public static final TableSpec<FileId, Long> LOCKS_WEAKENED =
      new TableSpec<>("locks-weakened", Keys.FILE, Keys.NUMBER);

  /** The quotas of directories. Each of them has a complete row in {@link #USAGE}. */
  public static final TableSpec<FileId, Quota> QUOTAS =
      new TableSpec<>("quotas", Keys.FILE, FileRowCodecs.QUOTA);

  /** The usage of directories that are or were in a tree with a quota. */
  public static final TableSpec<FileId, UsageRow> USAGE =
      new TableSpec<>("usage", Keys.FILE, FileRowCodecs.USAGE);

  /** Snapshots, by the id of their top directory. */
  public static final TableSpec<FileId, SnapshotRow> SNAPSHOTS =
      new TableSpec<>("snapshots", Keys.FILE, FileRowCodecs.SNAPSHOT);

  /**
   * What entries of snapshots record about their originals, since feature level 4. The top
   * directory always has a row, and another entry only if there is something to record.
   */
  public static final TableSpec<FileId, Saved> SAVED_PROPERTIES =
      new TableSpec<>("saved-properties", Keys.FILE, FileRowCodecs.SAVED_PROPERTIES);

  /** The revisions of the files that have any, since feature level 9. */
  public static final TableSpec<FileId, Revisions> REVISIONS =
      new TableSpec<>("revisions", Keys.FILE, FileRowCodecs.REVISIONS);

  /** Files without a path that hold the parts of undecided transactions, with the transaction. */
  public static final TableSpec<FileId, Long> STAGED =
      new TableSpec<>("staged", Keys.FILE, Keys.NUMBER);

  /** The owner, group and mode of files and directories that have any. */
  public static final TableSpec<FileId, Permission> PERMISSIONS =
      new TableSpec<>("permissions", Keys.FILE, SecurityRowCodecs.PERMISSION);

  /**
   * The directory that a file or tree was last deleted from, which still guards it in the trash.
   */
  public static final TableSpec<FileId, FileId> DELETED_FROM =
      new TableSpec<>("deleted-from", Keys.FILE, FILE_VALUE);

  /**
   * The user who set a retention, unless an administrator did. It covers only what that user may
   * write.
   */
  public static final TableSpec<FileId, User> RETENTION_USERS =
      new TableSpec<>("retention-users", Keys.FILE, SecurityRowCodecs.USER);

  /** The directories with {@link PausedRetentions}. Since feature level 12. */
  public static final TableSpec<FileId, Present> RETENTIONS_PAUSED =
      new TableSpec<>("retentions-paused", Keys.FILE, Keys.PRESENT);

  private NamespaceTables() {}

  /** Identifies a deletion by its original path and its sequence number. */
  public record TrashKey(String path, long number) {}

  /** Identifies a directory entry. */
  public record ChildKey(FileId parent, String name) {
    /** Returns a key that sorts before all entries of the directory. */
    public static ChildKey first(FileId parent) {
      return new ChildKey(parent, "");
    }

    /** Returns a key that sorts after all entries of the directory. */
    public static ChildKey end(FileId parent) {
      return new ChildKey(new FileId(parent.value() + 1), "");
    }

    /** Returns the key immediately after this one. No name contains a NUL character. */
    public ChildKey next() {
      return new ChildKey(parent, name + '\0');
    }
  }
}
