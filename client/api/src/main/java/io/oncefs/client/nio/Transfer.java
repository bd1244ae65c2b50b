package io.oncefs.client.nio;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.oncefs.client.FileCondition;
import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessMode;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Copies or moves one file or directory. Within a file system, a copy is a clone and a move is a
 * rename. Between two, the bytes pass through this process.
 */
record Transfer(ClusterPath source, ClusterPath target, List<CopyOption> options) {
  Transfer {
    for (CopyOption each : options) {
      if (!(each instanceof StandardCopyOption || each instanceof LinkOption)) {
        throw new UnsupportedOperationException("OnceFS does not support " + each);
      }
    }
  }

  void copy() throws IOException {
    if (options.contains(ATOMIC_MOVE)) {
      throw new UnsupportedOperationException("ATOMIC_MOVE is not an option of a copy");
    }
    try {
      FileInfo file = source.stat();
      FileInfo existing = findTarget();
      if (!isSame(file, existing)) {
        copy(file, existing, options.contains(COPY_ATTRIBUTES));
      }
    } catch (OnceFsException failed) {
      throw Errors.convert(source, target, failed);
    }
  }

  private void copy(FileInfo file, @Nullable FileInfo existing, boolean withAttributes)
      throws IOException {
    checkReplaceable(existing, options.contains(REPLACE_EXISTING));
    OnceFs from = source.getFileSystem().client();
    OnceFs to = target.getFileSystem().client();
    String path = target.clientPath();
    FilePermissions permissions =
        from.permissionsForCopy(file.path(), isWithinOneFileSystem() ? path : "/");
    if (file.directory()) {
      delete(existing);
      to.mkdir(path, modeInAnyGroup(permissions));
      widen(to, path, permissions);
    } else if (isWithinOneFileSystem()
        && existing != null
        && !existing.directory()
        && hasOwnRetention(to, path)) {
      // A clone keeps its age, so the directory's retention could trim it before it is in place.
      upload(from, file, existing, permissions);
    } else if (isWithinOneFileSystem() && existing != null && !existing.directory()) {
      replaceByClone(to, file);
    } else if (isWithinOneFileSystem()) {
      if (existing != null) {
        // An unreadable source must not cost the target.
        Modes.checkAccess(source, List.of(AccessMode.READ));
      }
      delete(existing);
      to.clone(file.path(), path);
    } else {
      upload(from, file, existing, permissions);
    }
    if (withAttributes) {
      to.setModifiedTime(path, file.modifiedMillis());
      to.setPermissions(path, permissions);
    }
  }

  private static boolean hasOwnRetention(OnceFs fs, String path) throws OnceFsException {
    try {
      return fs.retention(path).filter(applied -> applied.path().equals(path)).isPresent();

    } catch (PermissionDenied unreadable) {
      return false;
    }
  }

  /**
   * The clone takes over the storage policy and the retention of the file, but keeps its own mode.
   */
  private void replaceByClone(OnceFs fs, FileInfo file) throws IOException {
    String temporary = temporaryBeside(fs, target.clientPath());
    fs.clone(file.path(), temporary);
    int mode;
    try {
      mode = fs.permissions(temporary).mode();
      fs.replace(temporary, target.clientPath());
    } catch (OnceFsException failed) {
      try {
        discard(fs, temporary);
      } catch (OnceFsException stays) {
        failed.addSuppressed(stays);
      }
      throw failed;
    }
    if (fs.permissions(target.clientPath()).mode() != mode) {
      fs.chmod(target.clientPath(), mode);
    }
  }

  private static String temporaryBeside(OnceFs fs, String path) {
    return fs.newFile(path).upload().temporaryPath();
  }

  private static void discard(OnceFs fs, String temporary) throws OnceFsException {
    fs.delete(temporary, false);
    fs.emptyTrash(temporary);
  }

  private void upload(
      OnceFs from, FileInfo file, @Nullable FileInfo existing, FilePermissions limit)
      throws IOException {
    if (existing != null && existing.directory()) {
      delete(existing);
    }
    OnceFs to = target.getFileSystem().client();
    try (InputStream in = from.open(file.id())) {
      to.newFile(target.clientPath())
          .parents(false)
          .overwrite(existing != null)
          .mode(modeInAnyGroup(limit))
          .put(in);
    }
    widen(to, target.clientPath(), limit);
  }

  /** Returns what a limit allows to a copy whose group is not known yet. */
  private static int modeInAnyGroup(FilePermissions limit) {
    return limit.group().isEmpty()
        ? limit.mode()
        : new FilePermissions("", "", limit.mode()).limitedBy(limit).mode();
  }

  /** Gives a copy the rest of its source's mode, as far as its group allows that. */
  private static void widen(OnceFs fs, String path, FilePermissions limit) throws OnceFsException {
    if (modeInAnyGroup(limit) != limit.mode()) {
      fs.setPermissions(path, new FilePermissions("", limit.group(), limit.mode()));
    }
  }

  void move() throws IOException {
    FileInfo file = source.stat();
    try {
      FileInfo existing = findTarget();
      if (isWithinOneFileSystem()) {
        rename(file, existing);
      } else {
        copyAndDelete(file, existing);
      }
    } catch (OnceFsException failed) {
      throw Errors.convert(source, target, failed);
    }
  }

  private void rename(FileInfo file, @Nullable FileInfo existing) throws IOException {
    if (isSame(file, existing)) {
      return;
    }
    boolean atomic = options.contains(ATOMIC_MOVE);
    boolean replace = atomic || options.contains(REPLACE_EXISTING);
    checkReplaceable(existing, replace);
    OnceFs fs = source.getFileSystem().client();
    String path = target.clientPath();
    if (replace && !file.directory() && (existing == null || !existing.directory())) {
      fs.replace(file.path(), path);
      return;
    }
    if (existing != null && atomic) {
      throw notAtomic("only a file can replace a file atomically");
    }
    // The rename refuses to move a directory into itself, so the target must stay.
    if (!path.startsWith(file.path() + "/")) {
      delete(existing);
    }
    fs.rename(file.path(), path);
  }

  private void copyAndDelete(FileInfo file, @Nullable FileInfo existing) throws IOException {
    if (options.contains(ATOMIC_MOVE)) {
      throw notAtomic("the paths are in different file systems");
    } else if (isSame(file, existing)) {
      return;
    }
    OnceFs from = source.getFileSystem().client();
    if (file.directory() && !from.list(file.path(), "", 1).isEmpty()) {
      throw new DirectoryNotEmptyException(source.toString());
    }
    copy(file, existing, true);
    // Keeps a source that has grown.
    from.delete(
        file.path(),
        false,
        file.directory()
            ? FileCondition.ifId(file.id())
            : FileCondition.ifIdAndLength(file.id(), file.length()));
  }

  private boolean isWithinOneFileSystem() {
    return source.getFileSystem().equals(target.getFileSystem());
  }

  private boolean isSame(FileInfo file, @Nullable FileInfo existing) throws IOException {
    return existing != null
        && existing.id() == file.id()
        && (isWithinOneFileSystem()
            || (existing.path().equals(file.path())
                && existing.createdMillis() == file.createdMillis()
                && isOneCluster()));
  }

  /**
   * Whether two file systems name one cluster by different addresses. A cluster that was restored
   * from a backup of the other has the same files, so only a new file can tell.
   */
  private boolean isOneCluster() throws IOException {
    OnceFs to = target.getFileSystem().client();
    String probe = temporaryBeside(to, target.clientPath());
    to.newFile(probe).parents(false).create();
    try {
      return source.getFileSystem().client().exists(probe);
    } finally {
      discard(to, probe);
    }
  }

  private @Nullable FileInfo findTarget() throws IOException {
    try {
      return target.stat();
    } catch (NoSuchFileException missing) {
      return null;
    }
  }

  private void checkReplaceable(@Nullable FileInfo existing, boolean replace) throws IOException {
    if (existing != null && !replace) {
      throw new FileAlreadyExistsException(target.toString());
    }
  }

  private void delete(@Nullable FileInfo existing) throws IOException {
    if (existing != null) {
      target.run((fs, at) -> fs.delete(at, false));
    }
  }

  private AtomicMoveNotSupportedException notAtomic(String reason) {
    return new AtomicMoveNotSupportedException(source.toString(), target.toString(), reason);
  }
}
