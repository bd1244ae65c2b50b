package io.oncefs.master.core.operations;

import io.oncefs.common.FileId;
import io.oncefs.common.Limits;
import io.oncefs.master.core.chunks.ChunkIndex;
import io.oncefs.master.core.chunks.FileExtent;
import io.oncefs.master.core.namespace.FileTree;
import io.oncefs.master.core.namespace.NamespaceTables;
import io.oncefs.master.core.namespace.PropertyIndex;
import io.oncefs.master.core.namespace.Trash;
import io.oncefs.master.core.rows.RowSource;
import io.oncefs.master.core.tiers.KeyIndex;
import io.oncefs.master.model.FilePath;
import io.oncefs.master.model.Result.Refused;
import io.oncefs.master.model.row.FileRow;
import io.oncefs.protocol.FileChange;
import io.oncefs.protocol.MasterReply.Failed.Code;
import io.oncefs.protocol.MasterRequest;
import io.oncefs.protocol.file.FileProperties.Policy;
import io.oncefs.protocol.security.Permission;
import io.oncefs.protocol.security.User;
import io.oncefs.protocol.tier.Tier;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds out how the source of a clone, a concat or an undelete is encrypted. */
public final class SourceKeys {
  /** Bounds the search through directories that were deleted one after the other. */
  private static final int DELETIONS_MAX = 100;

  private final RowSource rows;
  private final FileTree tree;
  private final PropertyIndex properties;
  private final KeyIndex keys;

  public SourceKeys(RowSource rows) {
    this.rows = rows;
    this.tree = new FileTree(rows);
    this.properties = new PropertyIndex(rows);
    this.keys = new KeyIndex(rows);
  }

  /** Whether a change gives existing chunks to another file, or brings their files back. */
  public static boolean copies(MasterRequest.Change change) {
    return change instanceof FileChange.Clone
        || change instanceof FileChange.Concat
        || change instanceof MasterRequest.Undelete;
  }

  /**
   * Whether the target of a copy may get its source's key. That of a concat must be an empty file
   * of the same user, without a policy of its own. Otherwise the key, which can be destroyed, would
   * also encrypt unrelated bytes, or would overrule an administrator.
   */
  public boolean mayPassOn(MasterRequest.Change change, @Nullable User user) {
    if (!(change instanceof FileChange.Concat concat)) {
      return true;
    }
    FileRow target = tree.walk(new FilePath(concat.path())).found();
    if (target == null
        || target.sealedLength() > 0
        || target.tail() != null
        || rows.rows(NamespaceTables.POLICIES).get(target.id()) != null) {
      return false;
    }
    Permission permission = rows.rows(NamespaceTables.PERMISSIONS).get(target.id());
    return user == null || user.superuser() || (permission != null && permission.isOwnedBy(user));
  }

  /**
   * Returns the policy with a key that the source of a change has, or null if it has none. Of
   * several, it prefers one whose key still exists. Call it before the change is applied.
   */
  public @Nullable Policy of(MasterRequest.Change change, @Nullable User user) {
    Set<Policy> found = new LinkedHashSet<>();
    if (change instanceof FileChange.Clone clone) {
      collect(clone.source(), found);
    } else if (change instanceof FileChange.Concat concat) {
      concat.sources().forEach(each -> collect(each, found));
    } else if (change instanceof MasterRequest.Undelete undelete) {
      Trash.Deletion deletion = TrashOperations.UndeleteEntry.find(undelete.path(), user, rows);
      addIfEncrypting(deletion == null ? null : beforeDeletion(deletion.row().file()), found);
    }
    return found.stream()
        .filter(each -> keys.current(each.key()) != null)
        .findFirst()
        .or(() -> found.stream().findFirst())
        .orElse(null);
  }

  /** The chunks of a snapshot, or under a restored policy, can have a key that no policy names. */
  private void collect(String path, Set<Policy> found) {
    FileRow file = tree.walk(new FilePath(path)).found();
    if (file == null) {
      return;
    }
    addIfEncrypting(properties.encryptingPolicy(file), found);
    if (file.isInSnapshot() || properties.hasRestoredPolicy(file)) {
      Policy original = properties.originalPolicy(file);
      for (FileExtent each :
          new ChunkIndex(rows).firstExtents(file.id(), Limits.EXTENTS_PER_CHANGE_MAX)) {
        Policy stored = keys.encryptionOf(each.chunk().id());
        boolean asRecorded =
            stored != null
                && original != null
                && stored.key().equals(original.key())
                && stored.tier().equals(original.tier());
        addIfEncrypting(asRecorded ? original : stored, found);
      }
      addIfEncrypting(original, found);
    }
  }

  private static void addIfEncrypting(@Nullable Policy policy, Set<Policy> found) {
    if (policy != null && !policy.key().isEmpty()) {
      found.add(policy);
    }
  }

  /** A deletion below feature level 10 has recorded no policy, so that of its directory is used. */
  private @Nullable Policy beforeDeletion(FileId deleted) {
    FileRow row = tree.row(deleted);
    for (int i = 0; row != null && i < DELETIONS_MAX; i++) {
      PropertyIndex.AppliedPolicy applied = properties.policy(row);
      FileId top = Objects.requireNonNull(tree.topOf(row.id()));
      Policy policy =
          applied != null ? applied.policy() : rows.rows(NamespaceTables.TRASH_POLICIES).get(top);
      if (policy != null) {
        return policy;
      }
      FileId directory = rows.rows(NamespaceTables.DELETED_FROM).get(top);
      row = directory == null ? null : tree.row(directory);
    }
    return null;
  }

  /**
   * Returns the policy that a copy needs in order to stay encrypted, or null if it already has a
   * key. That is the policy of its place with the source's key or, in a place without a tier, the
   * source's policy.
   */
  public @Nullable Policy neededBy(FileRow copy, Policy source) {
    PropertyIndex.AppliedPolicy applied = properties.policy(copy);
    if (applied == null || applied.policy().tier().equals(Tier.REPLICATED)) {
      return source;
    }
    Policy place = applied.policy();
    return place.key().isEmpty()
        ? new Policy(
            place.tier(), place.afterMillis(), place.compress() || source.compress(), source.key())
        : null;
  }

  /**
   * Refuses a concat that cannot pass its sources' key on, if their chunks would then be stored in
   * a tier without one. Returns null for any other change.
   */
  @Nullable Refused exposureOf(MasterRequest.Change change, @Nullable User user) {
    if (!(change instanceof FileChange.Concat concat) || mayPassOn(change, user)) {
      return null;
    } else if (concat.finish()) {
      // The last bytes of a file have had the key only because of where they were staged.
      return null;
    }
    Policy source = of(change, user);
    FileRow target = tree.walk(new FilePath(concat.path())).found();
    return source == null || target == null || !isInClearTier(target)
        ? null
        : new Refused(
            Code.INVALID,
            String.format(
                Locale.ROOT,
                "a source is encrypted with the key %s, but the policy of %s would store its bytes"
                    + " in a tier without encryption; concatenate onto a new file, or give the"
                    + " target a key",
                source.key(),
                concat.path()));
  }

  /** Returns whether the policy of an entry has a tier, but no key. */
  boolean isInClearTier(FileRow entry) {
    PropertyIndex.AppliedPolicy applied = properties.policy(entry);
    return applied != null
        && applied.policy().key().isEmpty()
        && !applied.policy().tier().equals(Tier.REPLICATED);
  }

  /**
   * Returns whether a path is in the gateways' own directory, whose policy is not that of its
   * files.
   */
  static boolean isStaged(String path) {
    return path.startsWith("/.s3/");
  }
}
