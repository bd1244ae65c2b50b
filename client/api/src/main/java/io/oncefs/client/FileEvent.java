package io.oncefs.client;

import java.time.Instant;

/**
 * A change to a file or directory in a {@linkplain OnceFs#watch watched} tree.
 *
 * <p>For {@code TRUNCATE}, {@code TRIM}, {@code CONCAT} and {@code COMMIT}, the offset and length
 * are the bytes that were removed or added. Otherwise they are the readable bytes in sealed chunks,
 * so a file that is being appended to may be longer.
 *
 * @param type what has happened
 * @param path the path of the file or directory; for {@code DELETE} and {@code MOVE_OUT}, its
 *     former path
 * @param from the former path for {@code RENAME}; otherwise empty
 * @param id the id of the file or directory, as in {@link FileInfo#id}
 * @param directory whether it is a directory
 * @param finished whether it is a file that can no longer be appended to
 * @param offset the start of the bytes
 * @param length the number of bytes
 * @param transaction the id of the transaction for {@code COMMIT}; otherwise 0
 * @param time the time of the change on the leading master; for {@code EXISTING}, the modification
 *     time
 * @param cursor resumes the watch after this event
 */
public record FileEvent(
    Type type,
    String path,
    String from,
    long id,
    boolean directory,
    boolean finished,
    long offset,
    long length,
    long transaction,
    Instant time,
    String cursor) {
  /** The types of events. Later versions may add more. */
  public enum Type {
    /** A listing has found it. This is no change, and may be reported more than once. */
    EXISTING,
    /** An empty file or a directory was created. */
    CREATE,
    /** A file was created together with its content, by a put of a small file or by a clone. */
    PUBLISH,
    /** It was renamed within the tree. A directory keeps its entries. */
    RENAME,
    /**
     * It was moved into the tree, undeleted, or is a new snapshot. The entries of a directory
     * follow as {@link #EXISTING}.
     */
    MOVE_IN,
    /** It was moved out of the tree, with everything below it. */
    MOVE_OUT,
    /** It was deleted or replaced, with everything below it. */
    DELETE,
    /** The file became final. */
    FINISH,
    /** The end of the file was cut off. */
    TRUNCATE,
    /** The head of the file was dropped, by a trim or by retention. */
    TRIM,
    /** Other files were concatenated to the file. */
    CONCAT,
    /** A transaction has appended to the file. The events of one transaction are consecutive. */
    COMMIT,
    /**
     * Its attributes, modification time, replication, retention, quota or storage policy were set.
     */
    PROPERTIES,
    /** Its owner, group or mode was set. Entries that this reveals follow as {@link #EXISTING}. */
    PERMISSIONS
  }
}
