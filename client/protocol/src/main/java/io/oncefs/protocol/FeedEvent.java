package io.oncefs.protocol;

import io.oncefs.common.FileId;

/**
 * An event of a change feed, as one reader may see it. ops/docs/feed.md describes the kinds and
 * their fields.
 *
 * @param next the number of the position after it
 * @param from the previous path for {@code RENAME}; otherwise empty
 * @param unlisted whether it is about a directory whose entries the reader may not know
 */
public record FeedEvent(
    Kind kind, long next, String path, String from, Subject subject, boolean unlisted) {
  /** What has happened. */
  public enum Kind {
    EXISTING,
    CREATE,
    PUBLISH,
    RENAME,
    MOVE_IN,
    MOVE_OUT,
    DELETE,
    FINISH,
    TRUNCATE,
    TRIM,
    CONCAT,
    COMMIT,
    PROPERTIES,
    PERMISSIONS
  }

  /**
   * The part of an event that is the same for all readers.
   *
   * @param millis the wall-clock time of the change
   * @param transaction 0 except for {@code COMMIT}
   */
  public record Subject(
      FileId file,
      boolean directory,
      boolean finished,
      long offset,
      long length,
      long millis,
      long transaction) {
    /** Returns this subject with another range of bytes. */
    public Subject between(long start, long end) {
      return new Subject(file, directory, finished, start, end - start, millis, transaction);
    }

    /** Returns this subject as a part of a transaction. */
    public Subject in(long id) {
      return new Subject(file, directory, finished, offset, length, millis, id);
    }
  }
}
