package io.oncefs.hadoop;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import io.oncefs.client.NotADirectory;
import io.oncefs.client.NotFound;
import io.oncefs.client.OnceFs;
import io.oncefs.client.OnceFsException;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.EtagSource;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.jspecify.annotations.Nullable;

/**
 * The status of a file or directory. Its owner, group and mode take another request, so they are
 * loaded on first use. A file that is deleted by then has no owner and mode 0.
 */
final class OnceFsFileStatus extends FileStatus implements EtagSource {
  private static final long serialVersionUID = 1L;

  private final transient SharedClient client;
  private final transient FileInfo info;
  private transient @Nullable FilePermissions permissions;

  OnceFsFileStatus(SharedClient client, FileInfo info, Path path) {
    super(
        info.length(),
        info.directory(),
        info.directory() ? 0 : info.replication(),
        info.directory() ? 0 : info.chunkBytes(),
        info.modifiedMillis(),
        path);
    this.client = client;
    this.info = info;
  }

  /** The time of an open chunk is an estimate, so it is left out. */
  static String etag(FileInfo info) {
    return info.id() + "-" + info.length() + (info.open() ? "" : "-" + info.modifiedMillis());
  }

  FileInfo info() {
    return info;
  }

  @Override
  public String getEtag() {
    return etag(info);
  }

  @Override
  public FsPermission getPermission() {
    return new FsPermission((short) permissions().mode());
  }

  @Override
  public String getOwner() {
    return permissions().owner();
  }

  @Override
  public String getGroup() {
    return permissions().group();
  }

  private synchronized FilePermissions permissions() {
    if (permissions == null) {
      try {
        permissions = load(client.get());
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
    return permissions;
  }

  private FilePermissions load(OnceFs fs) throws OnceFsException {
    try {
      return fs.permissions(info.path());
    } catch (NotFound | NotADirectory moved) {
      try {
        return fs.permissions(fs.stat(info.id()).path());
      } catch (NotFound deleted) {
        return new FilePermissions("", "", 0);
      }
    }
  }

  /** Returns this status with the locations of its blocks, which are null for a directory. */
  LocatedFileStatus withLocations(BlockLocation @Nullable [] blocks) throws IOException {
    try {
      return new Located(this, blocks);
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
  }

  private static final class Located extends LocatedFileStatus implements EtagSource {
    private static final long serialVersionUID = 1L;

    private final String etag;

    Located(OnceFsFileStatus status, BlockLocation @Nullable [] blocks) {
      super(status, blocks);
      this.etag = status.getEtag();
    }

    @Override
    public String getEtag() {
      return etag;
    }
  }

  /** Java serialization writes a plain status, which needs no client. */
  private Object writeReplace() throws IOException {
    return new FileStatus(this);
  }

  /** Makes no request. */
  @Override
  public String toString() {
    return "OnceFsFileStatus{path="
        + getPath()
        + "; isDirectory="
        + isDirectory()
        + "; length="
        + getLen()
        + "; modification_time="
        + getModificationTime()
        + "}";
  }
}
