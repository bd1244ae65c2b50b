package io.oncefs.client.nio;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import java.io.IOException;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;

/** The basic attributes of a file or directory. OnceFS keeps no access time. */
class Attributes implements BasicFileAttributes {
  private final FileInfo file;

  Attributes(FileInfo file) {
    this.file = file;
  }

  @Override
  public FileTime lastModifiedTime() {
    return FileTime.fromMillis(file.modifiedMillis());
  }

  @Override
  public FileTime lastAccessTime() {
    return lastModifiedTime();
  }

  @Override
  public FileTime creationTime() {
    return FileTime.fromMillis(file.createdMillis());
  }

  @Override
  public boolean isRegularFile() {
    return !file.directory();
  }

  @Override
  public boolean isDirectory() {
    return file.directory();
  }

  @Override
  public boolean isSymbolicLink() {
    return false;
  }

  @Override
  public boolean isOther() {
    return false;
  }

  @Override
  public long size() {
    return file.length();
  }

  @Override
  public Object fileKey() {
    return file.id();
  }

  /** Adds the owner, group and mode, which take another request. */
  static final class Posix extends Attributes implements PosixFileAttributes {
    private final FilePermissions stored;

    private Posix(FileInfo file, FilePermissions stored) {
      super(file);
      this.stored = stored;
    }

    static Posix read(ClusterPath path) throws IOException {
      return path.call((fs, at) -> new Posix(fs.stat(at), fs.permissions(at)));
    }

    @Override
    public UserPrincipal owner() {
      return new Principals.User(stored.owner());
    }

    @Override
    public GroupPrincipal group() {
      return new Principals.Group(stored.group());
    }

    @Override
    public Set<PosixFilePermission> permissions() {
      return Modes.permissions(stored.mode());
    }
  }
}
