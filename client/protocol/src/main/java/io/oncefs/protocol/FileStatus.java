package io.oncefs.protocol;

import io.oncefs.common.FileId;

/**
 * What the master knows of a path.
 *
 * @param file the file's or directory's id
 * @param sealedLength bytes in sealed chunks; what an open tail holds comes on top
 * @param openTail whether there is one
 * @param chunks how many, the tail included
 * @param options with defaults filled in; meaningless for a directory
 * @param firstOffset the first readable offset; above 0 after a trim
 */
public record FileStatus(
    String path,
    FileId file,
    boolean directory,
    long sealedLength,
    boolean openTail,
    long chunks,
    long createdMillis,
    long modifiedMillis,
    FileOptions options,
    long firstOffset,
    Access access) {
  /** The status of a directory, or of a file that was only appended to. */
  public FileStatus(
      String path,
      FileId file,
      boolean directory,
      long sealedLength,
      boolean openTail,
      long chunks,
      long createdMillis,
      long modifiedMillis,
      FileOptions options) {
    this(
        path,
        file,
        directory,
        sealedLength,
        openTail,
        chunks,
        createdMillis,
        modifiedMillis,
        options,
        0,
        Access.WRITABLE);
  }

  /** Says whether a file or directory can be changed. */
  public enum Access {
    WRITABLE,
    /** A final file, which cannot be appended to or truncated. */
    FINISHED,
    /** A snapshot, or part of one. */
    SNAPSHOT
  }
}
