package io.oncefs.ops.cli.file.tree;

import io.oncefs.client.FilePermissions;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.Retention;
import io.oncefs.client.RetentionInfo;
import io.oncefs.ops.cli.command.ClusterPath;
import io.oncefs.ops.cli.file.transfer.NewFile;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives a copy the mode of its source, so that no other user can do more with it. The user who
 * copies owns it, and only that user can write it.
 *
 * <p>Where a retention applies, a copy also gets a more generous one that its source has of its
 * own, or that the replaced file had.
 */
public final class CopiedPermissions implements Metadata {
  /** Leaves out the write permission of the group and of others, as the usual umask does. */
  static final int MODE_MASK = 0b111_101_101;

  private static final int OWNER_ALL = 0b111_000_000;
  private static final int READ_AND_TRAVERSE = 0b000_101_101;

  private final OnceFs fs;
  private final Retentions retentions;

  /** Uses a client, which the caller closes. */
  public CopiedPermissions(OnceFs fs) {
    this.fs = fs;
    this.retentions = new Retentions(fs);
  }

  @Override
  public void enterDirectory(String source, String target, boolean empty) throws OnceFsException {
    Optional<Retention> exemption = empty ? exemption(source, target) : Optional.empty();
    if (exemption.isPresent() && retentions.setOn(target).isEmpty()) {
      fs.setRetention(target, exemption.get());
    }
    Optional<FilePermissions> limit = empty ? limitOf(source, target) : Optional.empty();
    if (limit.isEmpty()) {
      return;
    }
    FilePermissions current = fs.permissions(target);
    if (((current.mode() ^ current.limitedBy(limit.get()).mode()) & READ_AND_TRAVERSE) != 0) {
      int mode = (limit.get().mode() | OWNER_ALL) & current.mode() & MODE_MASK;
      String group = limit.get().group();
      try {
        // Change the group only if all users can read the directory. Otherwise the new group could
        // gain access.
        boolean open = (current.mode() & READ_AND_TRAVERSE) == READ_AND_TRAVERSE;
        fs.setPermissions(
            target, open ? new FilePermissions("", group, mode) : current.limitedBy(limit.get()));
      } catch (PermissionDenied anotherUsers) {
        // The user chose to copy into a directory that another user owns.
        return;
      }
    }
  }

  /**
   * Returns the retention that keeps a copy from losing what its source or the replaced file keeps.
   */
  private Optional<Retention> exemption(String source, String target) throws OnceFsException {
    Optional<RetentionInfo> limit = retentions.limitAt(ClusterPath.parent(target));
    if (limit.isEmpty()) {
      return Optional.empty();
    }
    return Stream.of(
            retentions.setOn(source), retentions.savedFor(source), retentions.setOn(target))
        .flatMap(Optional::stream)
        .filter(each -> each.keepsAtLeast(limit.get().retention()))
        .findFirst();
  }

  @Override
  public boolean needsExemption(String source, String target) throws OnceFsException {
    return exemption(source, target).isPresent();
  }

  @Override
  public void stageFile(String source, String temporary, String target) throws OnceFsException {
    Optional<Retention> exemption = exemption(source, target);
    if (exemption.isPresent()) {
      fs.setRetention(temporary, exemption.get());
    }
    Optional<FilePermissions> found = limitOf(source, target);
    if (found.isEmpty()) {
      return;
    }
    FilePermissions limit = found.get();
    Optional<FilePermissions> replaced = NewFile.permissionsAt(fs, target);
    if (replaced.isPresent()) {
      FilePermissions old = replaced.get();
      // An owner can read anything, so the old one stays only if the source is theirs too.
      String owner = old.owner().equals(limit.owner()) ? old.owner() : "";
      fs.setPermissions(
          temporary, new FilePermissions(owner, old.group(), old.mode()).limitedBy(limit));
      return;
    }
    FilePermissions inPlace = fs.permissions(temporary).withMode(limit.mode() & MODE_MASK);
    fs.setPermissions(
        temporary,
        inPlace.limitedBy(limit).equals(inPlace)
            ? inPlace
            : new FilePermissions("", limit.group(), inPlace.mode()));
  }

  /** Returns the most that a copy may grant, or nothing if its source is gone. */
  private Optional<FilePermissions> limitOf(String source, String target) throws OnceFsException {
    try {
      return Optional.of(fs.permissionsForCopy(source, target));
    } catch (NotFound gone) {
      return Optional.empty();
    }
  }
}
