package io.oncefs.ops.gateway.store;

import io.oncefs.client.AlreadyExists;
import io.oncefs.client.DirectoryNotEmpty;
import io.oncefs.client.FileCondition;
import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import io.oncefs.client.PermissionDenied;
import io.oncefs.client.PreconditionFailed;
import io.oncefs.client.ReadOnly;
import java.io.IOException;
import java.util.Map;

/**
 * Creates and removes the directories of a bucket as its keys come and go.
 *
 * <p>The key {@code d/} exists if the directory is empty, or was put under that key. A directory is
 * removed with its last entry, unless that would lose something that was set on it.
 */
final class Directories {
  private static final String MARKER = ObjectInfo.PREFIX + "directory";
  private static final int USUAL_MODE = Integer.parseInt("755", 8);

  private final Caller caller;
  private final OnceFs fs;

  Directories(Caller caller) {
    this.caller = caller;
    this.fs = caller.fs();
  }

  /** Creates a directory and its parents, but never the bucket, which may have been deleted. */
  void create(ObjectPath directory) throws IOException {
    if (directory.isBucket()) {
      new Buckets(caller).require(directory);
      return;
    }
    try {
      fs.mkdir(directory.path());
    } catch (AlreadyExists there) {
      if (!fs.stat(directory.path()).directory()) {
        throw new NotADirectory(directory.path() + " is a file");
      }
    } catch (NotFound noParent) {
      create(directory.parent());
      create(directory);
    }
  }

  /** Makes a directory an object, which stays when it is empty. */
  void mark(ObjectPath directory, Map<String, String> headers) throws IOException {
    create(directory);
    fs.setAttribute(directory.path(), MARKER, new byte[0]);
    ObjectInfo.replaceHeaders(fs, directory.path(), headers);
  }

  /** Deletes the key of a directory. The keys below it stay. */
  void unmark(ObjectPath directory, FileInfo found) throws OnceFsException {
    try {
      fs.delete(directory.path(), false, FileCondition.ifId(found.id()));
    } catch (DirectoryNotEmpty stays) {
      ObjectInfo.replaceHeaders(fs, directory.path(), Map.of());
      fs.removeAttribute(directory.path(), MARKER);
      // Its last entry may have gone while it was still marked.
      prune(directory);
    }
  }

  boolean isMarked(String path) throws OnceFsException {
    return fs.attributes(path).containsKey(MARKER);
  }

  boolean isEmpty(String path) throws OnceFsException {
    return fs.list(path, "", 1).isEmpty();
  }

  /** Removes a directory and its parents, as far as they are empty and plain. */
  void prune(ObjectPath directory) throws OnceFsException {
    try {
      for (ObjectPath each = directory; !each.isBucket(); each = each.parent()) {
        if (!isEmpty(each.path())) {
          return;
        }
        // By id, because a file may take its place.
        FileInfo found = fs.stat(each.path());
        if (!found.directory() || !isPlain(each.path())) {
          return;
        }
        fs.delete(each.path(), false, FileCondition.ifId(found.id()));
      }
    } catch (NotFound
        | NotADirectory
        | DirectoryNotEmpty
        | PreconditionFailed
        | PermissionDenied
        | ReadOnly notOurs) {
      // Another request has removed or filled it, or it is not the caller's to remove.
    }
  }

  private boolean isPlain(String path) throws OnceFsException {
    if (!fs.attributes(path).isEmpty()
        || fs.quota(path).isPresent()
        || fs.retention(path).filter(each -> each.path().equals(path)).isPresent()) {
      return false;
    }
    FilePermissions permissions = fs.permissions(path);
    return permissions.mode() == USUAL_MODE
        && (!caller.secure() || permissions.owner().equals(caller.user()));
  }
}
