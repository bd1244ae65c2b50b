package io.oncefs.hadoop;

import io.oncefs.client.FileInfo;
import io.oncefs.client.FilePermissions;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.EtagSource;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.jspecify.annotations.Nullable;

/** The status of a file or directory, with its etag. */
final class OnceFsFileStatus extends FileStatus implements EtagSource {
  private static final long serialVersionUID = 1L;

  private final long id;
  private final String etag;

  OnceFsFileStatus(FileInfo info, FilePermissions permissions, Path path, String etag) {
    super(
        info.length(),
        info.directory(),
        info.directory() ? 0 : info.replication(),
        info.directory() ? 0 : info.chunkBytes(),
        info.modifiedMillis(),
        0,
        new FsPermission((short) permissions.mode()),
        permissions.owner(),
        permissions.group(),
        path);
    this.id = info.id();
    this.etag = etag;
  }

  long id() {
    return id;
  }

  @Override
  public String getEtag() {
    return etag;
  }

  /** The status with the locations of the blocks, which are null for a directory. */
  static final class Located extends LocatedFileStatus implements EtagSource {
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
}
