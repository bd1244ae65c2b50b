package io.oncefs.flink;

import io.oncefs.client.FileInfo;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;

/** The status of a file or directory. A chunk is Flink's block. */
record OnceFsFileStatus(Path path, FileInfo info) implements FileStatus {
  @Override
  public long getLen() {
    return info.length();
  }

  @Override
  public long getBlockSize() {
    return info.chunkBytes();
  }

  @Override
  public short getReplication() {
    return (short) info.replication();
  }

  @Override
  public long getModificationTime() {
    return info.modifiedMillis();
  }

  /** OnceFS does not record reads. */
  @Override
  public long getAccessTime() {
    return info.modifiedMillis();
  }

  @Override
  public boolean isDir() {
    return info.directory();
  }

  @Override
  public Path getPath() {
    return path;
  }
}
