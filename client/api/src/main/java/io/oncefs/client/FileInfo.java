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
 * @param modifiedMillis the modification time, on the same clock; it changes on {@link
 *     OnceFs#touch}, when a chunk is sealed, and when a directory's entries change, but not on
 *     every append
 * @param replication see {@link FileSettings#replication}
 * @param minimumReplicas see {@link FileSettings#minimumReplicas}
 * @param chunkBytes see {@link FileSettings#chunkBytes}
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
    long chunkBytes) {
  /** Returns the last component of the path, or the empty string for the root directory. */
  public String name() {
    return path.substring(path.lastIndexOf('/') + 1);
  }
}
