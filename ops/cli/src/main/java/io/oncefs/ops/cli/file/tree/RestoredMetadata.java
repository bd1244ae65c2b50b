package io.oncefs.ops.cli.file.tree;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.Identity;
import io.oncefs.client.InvalidArgument;
import io.oncefs.client.LimitExceeded;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.QuotaInfo;
import io.oncefs.client.Retention;
import io.oncefs.client.RetentionInfo;
import io.oncefs.client.SavedProperties;
import io.oncefs.client.StoragePolicy;
import io.oncefs.client.StoragePolicyInfo;
import io.oncefs.client.core.RestoreMark;
import io.oncefs.common.Printable;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.command.CommandFailure;
import io.oncefs.ops.cli.command.ExitCode;
import io.oncefs.protocol.security.Permission;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Restores the metadata that a snapshot records for files and directories, as far as the user may
 * set it, and warns about the rest.
 *
 * <p>A target's permissions are restricted before it gets content, and its final permissions are
 * set last. An existing target is changed only with {@code --force}, except that a directory that
 * is more open than in the snapshot is always restricted.
 *
 * <p>Likewise, a directory gets its storage policy first, and is exempt from retention while it is
 * filled if its retention is going to change. It gets the final one after everything below it, so
 * nothing is trimmed that the snapshot's retentions keep.
 */
public final class RestoredMetadata implements Metadata {
  private static final int OWNER_ALL = 0b111_000_000;
  private static final int OWNER_READ_WRITE = 0b110_000_000;
  private static final int READ_AND_TRAVERSE = 0b000_101_101;
  private static final int WRITE_BY_OTHERS = 0b000_010_010;
  private static final int STICKY = 0b1_000_000_000;

  private final OnceFs fs;
  private final Retentions retentions;
  private final boolean force;
  private final boolean inPlace;
  private final Consumer<String> say;
  private final Identity user;
  private final boolean admin;

  /** The directories that were empty, whose metadata is restored even without {@code --force}. */
  private final Set<String> emptyDirectories = ConcurrentHashMap.newKeySet();

  private final Set<String> inexact = ConcurrentHashMap.newKeySet();

  /**
   * Prepares one restore.
   *
   * @param inPlace whether the target is the original path. Elsewhere it is a copy, which must not
   *     let in those whom the directories above its source keep out.
   * @param say receives a warning for each target that differs from its snapshot afterwards
   */
  public RestoredMetadata(OnceFs fs, boolean force, boolean inPlace, Consumer<String> say)
      throws OnceFsException {
    this.fs = fs;
    this.retentions = new Retentions(fs);
    this.force = force;
    this.inPlace = inPlace;
    this.say = say;
    this.user = fs.whoami();
    this.admin = user.role().equals("admin");
  }

  /**
   * Creates a missing directory that the snapshot does not have. Only its owner can enter it.
   *
   * @param ownerSource the path whose owner the directory gets
   */
  public void makePrivateDirectory(String path, String ownerSource) throws OnceFsException {
    fs.mkdir(path);
    if (!user.method().equals("none")) {
      fs.setPermissions(
          path, new FilePermissions(fs.permissions(ownerSource).owner(), "", OWNER_ALL));
      say.accept("created " + Printable.of(path) + " with mode 700; it is not in the snapshot");
    }
  }

  @Override
  public void enterDirectory(String source, String target, boolean empty)
      throws OnceFsException, CommandFailure {
    restrict(source, target, empty);
    Optional<SavedProperties> saved = fs.savedProperties(source);
    if (saved.isPresent()) {
      protect(saved.get(), target);
    }
  }

  private FilePermissions savedFor(String source, String target) throws OnceFsException {
    return inPlace ? fs.originalPermissions(source) : fs.permissionsForCopy(source, target);
  }

  /** Returns whether the masters give this user's clone of a file that file's writers. */
  boolean keepsWriters(String source) throws OnceFsException {
    if (admin) {
      return true;
    }
    FilePermissions saved = fs.permissions(source);
    int write = user.groups().contains(saved.group()) ? Permission.WRITE << 3 : Permission.WRITE;
    return saved.owner().equals(user.user()) || (saved.mode() & write) != 0;
  }

  private boolean mayChange(String directory) {
    return force || emptyDirectories.contains(directory);
  }

  private void protect(SavedProperties saved, String directory)
      throws OnceFsException, CommandFailure {
    Optional<RetentionInfo> limit = retentions.limitAt(directory);
    if (limit.isPresent() && !retentions.setOn(directory).equals(saved.retention())) {
      boolean exempt =
          mayChange(directory)
              && attempt(fixable("", () -> fs.setRetention(directory, Retention.FOREVER)).repair());
      if (!exempt
          && saved
              .retention()
              .filter(each -> !limit.get().retention().keepsAtLeast(each))
              .isPresent()) {
        throw new CommandFailure(
            mayChange(directory) ? ExitCode.DENIED : ExitCode.EXISTS,
            directory
                + " keeps its data longer in the snapshot, but now the retention of "
                + limit.get().path()
                + " would trim its files; restore to another path"
                + (force ? "" : ", or add --force"));
      }
    }
    if (mayChange(directory) && saved.storagePolicy().isPresent()) {
      // leaveDirectory reports a failure.
      var _ = attempt(() -> setPolicy(directory, saved.storagePolicy().get()));
    }
  }

  private void restrict(String source, String target, boolean empty)
      throws OnceFsException, CommandFailure {
    FilePermissions saved = savedFor(source, target);
    FilePermissions current = fs.permissions(target);
    boolean mayChmod = admin || current.owner().equals(user.user());
    // Take over an empty directory only if it has the default permissions, or those that an
    // interrupted restore leaves. Any others were chosen by a user.
    if (empty
        && mayChmod
        && (hasDefaultPermissions(current) || hasInterimPermissions(current, saved))) {
      emptyDirectories.add(target);
      fs.setPermissions(target, interimPermissions(saved));
      return;
    }
    FilePermissions narrowed = current.limitedBy(saved);
    boolean wider = ((current.mode() ^ narrowed.mode()) & READ_AND_TRAVERSE) != 0;
    boolean otherOwner =
        !current.owner().equals(saved.owner())
            && !current.owner().equals(user.user())
            && (saved.mode() & READ_AND_TRAVERSE) != READ_AND_TRAVERSE;
    if ((wider && !mayChmod) || (otherOwner && !(admin && force))) {
      throw new CommandFailure(
          ExitCode.DENIED,
          target
              + " belongs to another user, and would reveal more than "
              + source
              + " does; restore to another path"
              + (admin ? ", or add --force" : ""));
    }
    if (mayChmod && force) {
      int mode = narrowed.mode() | (admin ? 0 : OWNER_ALL);
      fs.setPermissions(target, new FilePermissions(saved.owner(), current.group(), mode));
    } else if (wider) {
      fs.setPermissions(target, narrowed);
      say.accept(
          "closed " + Printable.of(target) + " to those who cannot enter it in the snapshot");
    }
  }

  private boolean hasDefaultPermissions(FilePermissions current) {
    return current.mode() == CopiedPermissions.MODE_MASK
        && (current.owner().equals(user.user()) || user.method().equals("none"));
  }

  /** Whether an interrupted restore may have left these permissions. */
  private boolean hasInterimPermissions(FilePermissions current, FilePermissions saved) {
    return current.equals(interimPermissions(saved));
  }

  /**
   * Returns the permissions of a directory while it is being filled: only its owner may write to
   * it.
   */
  private FilePermissions interimPermissions(FilePermissions saved) {
    return saved.withMode((saved.mode() | OWNER_ALL) & ~WRITE_BY_OTHERS & ~STICKY);
  }

  @Override
  public void leaveDirectory(String source, String target) throws OnceFsException {
    restore(source, target, target, mayChange(target));
  }

  @Override
  public boolean needsReplacing(String source, String target) throws OnceFsException {
    FileInfo saved = fs.stat(source);
    FileInfo current = fs.stat(target);
    boolean unfinished = fs.savedProperties(source).filter(each -> !each.finished()).isPresent();
    return force
        && (saved.firstOffset() != current.firstOffset()
            || saved.chunkBytes() != current.chunkBytes()
            || (unfinished && current.finished()));
  }

  @Override
  public void keepFile(String source, String target) throws OnceFsException {
    restore(source, target, target, force);
  }

  @Override
  public boolean needsExemption(String source, String target) throws OnceFsException {
    return retentions.savedFor(source).isPresent()
        && retentions.limitAt(ClusterPath.parent(target)).isPresent();
  }

  @Override
  public void stageFile(String source, String temporary, String target) throws OnceFsException {
    markRestored(temporary, target);
    restore(source, temporary, target, true);
  }

  /** Sets the {@link RestoreMark} of a staged file, which gets its final mode afterwards. */
  private void markRestored(String temporary, String target) throws OnceFsException {
    FileInfo file = fs.stat(temporary);
    if (file.length() == 0) {
      return;
    }
    try {
      int mode = admin ? OWNER_READ_WRITE : fs.permissions(temporary).mode();
      if ((mode & OWNER_READ_WRITE) != OWNER_READ_WRITE) {
        fs.chmod(temporary, mode | OWNER_READ_WRITE);
      }
      fs.setAttribute(
          temporary,
          RestoreMark.ATTRIBUTE,
          RestoreMark.value(file.originalId(), file.length()).toBytes());
    } catch (LimitExceeded | PermissionDenied refused) {
      say.accept(
          "warning: consumers will take "
              + Printable.of(target)
              + " for a new file, because it cannot be marked as restored: "
              + Printable.of(String.valueOf(refused.getMessage())));
    }
  }

  @Override
  public void replacedFile(String source, String target) throws OnceFsException {
    if (retentions.setOn(target).isPresent()
        && fs.savedProperties(source).filter(each -> each.retention().isEmpty()).isPresent()) {
      // It has taken the retention of the replaced file.
      fs.clearRetention(target);
    }
    fs.setPermissions(target, savedFor(source, target));
  }

  @Override
  public Map<String, Long> totals() {
    return Map.of("inexact", (long) inexact.size());
  }

  /** One property that differs, and how to restore it. */
  private record Difference(String name, Repair repair) {}

  private interface Repair {
    /** Returns false if it cannot be done. */
    boolean run() throws OnceFsException;
  }

  private interface Change {
    void run() throws OnceFsException;
  }

  private static Difference fixable(String name, Change change) {
    return new Difference(
        name,
        () -> {
          change.run();
          return true;
        });
  }

  /**
   * Restores the metadata of a path from its source, or only compares them if {@code change} is
   * false.
   *
   * @param shown the path's final name, for messages
   */
  private void restore(String source, String path, String shown, boolean change)
      throws OnceFsException {
    FilePermissions saved = savedFor(source, shown);
    FilePermissions current = fs.permissions(path);
    boolean mayChmod = change && (admin || current.owner().equals(user.user()));
    if (mayChmod && !admin && (current.mode() & OWNER_READ_WRITE) != OWNER_READ_WRITE) {
      fs.chmod(path, current.mode() | OWNER_READ_WRITE);
    }
    List<String> missed = new ArrayList<>();
    try {
      for (Difference each : differences(source, path)) {
        if (!(change && attempt(each.repair()))) {
          missed.add(each.name());
        }
      }
      FileInfo original = fs.stat(source);
      // Restoring an entry changes the time of its directory, so that time needs no force.
      if (fs.stat(path).modifiedMillis() != original.modifiedMillis()
          && !((change || original.directory())
              && attempt(
                  fixable("", () -> fs.setModifiedTime(path, original.modifiedMillis()))
                      .repair()))) {
        missed.add("modification time");
      }
    } catch (PermissionDenied unreadable) {
      missed.add("properties that you may not read");
    } finally {
      if (mayChmod) {
        current = fs.setPermissions(path, saved);
      }
    }
    if (!current.owner().equals(saved.owner())) {
      missed.add("owner " + (saved.owner().isEmpty() ? "(none)" : saved.owner()));
    }
    if (!current.group().equals(saved.group())) {
      missed.add("group " + (saved.group().isEmpty() ? "(none)" : saved.group()));
    }
    if (current.mode() != saved.mode()) {
      missed.add("mode " + Integer.toOctalString(saved.mode()));
    }
    if (!missed.isEmpty()) {
      inexact.add(shown);
      say.accept(
          "warning: not restored for "
              + Printable.of(shown)
              + ": "
              + String.join(", ", missed)
              + (change ? "" : "; it exists, so this needs --force"));
    }
  }

  private static boolean attempt(Repair repair) throws OnceFsException {
    try {
      return repair.run();
    } catch (PermissionDenied refused) {
      return false;
    }
  }

  private List<Difference> differences(String source, String path) throws OnceFsException {
    List<Difference> found = new ArrayList<>();
    Map<String, byte[]> wanted = fs.attributes(source);
    Map<String, byte[]> present = fs.attributes(path);
    if (!wanted.keySet().equals(present.keySet())
        || !wanted.keySet().stream()
            .allMatch(each -> Arrays.equals(wanted.get(each), present.get(each)))) {
      found.add(fixable("attributes", () -> setAttributes(path, wanted, present.keySet())));
    }
    FileInfo original = fs.stat(source);
    FileInfo current = fs.stat(path);
    if (!original.directory()) {
      if (original.replication() != current.replication()
          || original.minimumReplicas() != current.minimumReplicas()) {
        found.add(
            fixable(
                "replication",
                () -> fs.setReplication(path, original.replication(), original.minimumReplicas())));
      }
      if (original.chunkBytes() != current.chunkBytes()) {
        found.add(new Difference("chunk size", () -> false));
      }
      if (original.firstOffset() != current.firstOffset()) {
        found.add(new Difference("first offset", () -> false));
      }
    }
    Optional<SavedProperties> saved = fs.savedProperties(source);
    if (saved.isPresent()) {
      compare(saved.get(), source, current, found);
    }
    return found;
  }

  private void setAttributes(String path, Map<String, byte[]> wanted, Set<String> present)
      throws OnceFsException {
    for (String name : present) {
      if (!wanted.containsKey(name)) {
        fs.removeAttribute(path, name);
      }
    }
    for (Map.Entry<String, byte[]> each : wanted.entrySet()) {
      fs.setAttribute(path, each.getKey(), each.getValue());
    }
  }

  private void compare(
      SavedProperties saved, String source, FileInfo current, List<Difference> found)
      throws OnceFsException {
    String path = current.path();
    if (saved.finished() != current.finished()) {
      found.add(
          new Difference("finished state", () -> saved.finished() && fs.finish(path).finished()));
    }
    Optional<Retention> retention =
        fs.retention(path).filter(each -> each.path().equals(path)).map(RetentionInfo::retention);
    if (!retention.equals(saved.retention())) {
      found.add(new Difference("retention", () -> setRetention(saved, source, current)));
    }
    // A policy that the snapshot lacks stays, because snapshots below feature level 9 record none.
    StoragePolicy policy = saved.storagePolicy().orElse(null);
    if (policy != null
        && !fs.storagePolicy(path).equals(Optional.of(new StoragePolicyInfo(policy, path)))) {
      found.add(
          new Difference(
              policy.key().isEmpty() || !current.directory()
                  ? "storage policy"
                  : "storage policy, which encrypts new files with the key " + policy.key(),
              () -> setPolicy(path, policy)));
    }
    Optional<QuotaInfo> quota = current.directory() ? fs.quota(path) : Optional.empty();
    if (quota.isPresent() && !saved.hasQuota()) {
      found.add(fixable("quota", () -> fs.clearQuota(path)));
    } else if (saved.hasQuota()
        && quota
            .filter(
                each -> each.maxNames() == saved.maxNames() && each.maxBytes() == saved.maxBytes())
            .isEmpty()) {
      found.add(fixable("quota", () -> fs.setQuota(path, saved.maxNames(), saved.maxBytes())));
    }
  }

  /**
   * Returns false if the policy's tier or key was removed, the cluster is too small for its code,
   * or it would remove the path's key.
   */
  private boolean setPolicy(String path, StoragePolicy policy) throws OnceFsException {
    if (policy.key().isEmpty()
        && fs.storagePolicy(path).filter(each -> !each.policy().key().isEmpty()).isPresent()) {
      return false;
    }
    try {
      fs.setStoragePolicy(path, policy);
      return true;
    } catch (InvalidArgument unusable) {
      return false;
    }
  }

  /**
   * Restores a retention, and returns false if that is unsafe. A user's retention applies only to
   * files that this user may write. If another user restored it, it could trim other users' files.
   * So on a directory it is restored only if the whole tree belongs to the user who first set it,
   * or if it trims nothing.
   */
  private boolean setRetention(SavedProperties saved, String source, FileInfo current)
      throws OnceFsException {
    String setter = saved.retentionUser();
    if (saved.retention().isEmpty()) {
      fs.clearRetention(current.path());
      return true;
    }
    if (current.directory()
        && !saved.retention().get().equals(Retention.FOREVER)
        && !setter.isEmpty()
        && !setter.equals(user.user())
        && !(isExclusiveTo(setter, source) && entriesAreExclusiveTo(setter, current.path()))) {
      return false;
    }
    fs.setRetention(current.path(), saved.retention().get());
    return true;
  }

  private boolean isExclusiveTo(String owner, String path) throws OnceFsException {
    FilePermissions permissions = fs.permissions(path);
    return permissions.owner().equals(owner) && (permissions.mode() & WRITE_BY_OTHERS) == 0;
  }

  private boolean entriesAreExclusiveTo(String owner, String directory) throws OnceFsException {
    for (FileInfo each : fs.list(directory)) {
      String path = each.path();
      if (!(each.directory()
          ? isExclusiveTo(owner, path) && entriesAreExclusiveTo(owner, path)
          : fs.permissions(path).owner().equals(owner))) {
        return false;
      }
    }
    return true;
  }
}
