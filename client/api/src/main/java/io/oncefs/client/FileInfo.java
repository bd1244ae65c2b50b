package io.oncefs.client;

/**
 * The status of a file or directory. The replication and chunk settings have no meaning for a
 * directory.
 *
 * @param path the absolute path
 * @param directory whether it is a directory
 * @param length the committed length in bytes; 0 for a directory
 * @param lengthExact false if {@code length} is only a lower bound, because the length of the last
 *     chunk was not obtained; this can happen in listings and in the result of an undelete
 * @param open whether the last chunk is unsealed; this does not imply that an appender is open
 * @param chunks the number of chunks
 * @param createdMillis the creation time in milliseconds since the Unix epoch, by the leading
 *     master's clock
 * @param modifiedMillis the modification time. It changes with appends, truncate and concat, when a
 *     directory's entries change, and on request. The time of an append is by a chunkserver's
 *     clock, and all others are by the leading master's.
 * @param replication see {@link FileSettings#replication}
 * @param minimumReplicas see {@link FileSettings#minimumReplicas}
 * @param chunkBytes see {@link FileSettings#chunkBytes}
 * @param id a number that identifies the file or directory. It survives renames and is never
 *     reused.
 * @param firstOffset the first readable offset, which is above 0 after a trim. The readable bytes
 *     are those from here to {@code length}.
 * @param finished whether the file can never grow, because it is {@linkplain OnceFs#finish(String)
 *     final} or in a snapshot
 * @param inSnapshot whether it is a snapshot or part of one, and so is read-only
 * @param revisions tell whether the bytes before an offset are still the same as earlier
 */
public record FileInfo(
    String path,
    boolean directory,
    long length,
    boolean lengthExact,
    boolean open,
    long chunks,
    long createdMillis,
    long modifiedMillis,
    int replication,
    int minimumReplicas,
    long chunkBytes,
    long id,
    long firstOffset,
    boolean finished,
    boolean inSnapshot,
    FileRevisions revisions) {

  /** Returns the last component of the path, or the empty string for the root directory. */
  public String name() {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /**
   * Returns the id that the file has on every site: its own {@link #id} or, for a mirror's copy,
   * that of the file that it was first copied from. Together with the {@link #revisions}, it
   * identifies the file's bytes across a failover.
   */
  public long originalId() {
    return revisions.originalId(id);
  }
}
