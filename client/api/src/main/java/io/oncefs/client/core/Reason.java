package io.oncefs.client.core;

/**
 * Tells apart failures of one {@link Failure.Kind}, so that nobody has to read their messages. A
 * reason stays in the process: it is neither sent nor stored.
 */
public sealed interface Reason {
  /** A reader cannot continue at its position in the input file at this path. */
  record InputLost(String path) implements Reason {}

  /**
   * An input file that was read on another cluster is missing, and another file may be its copy.
   *
   * @param path where the input file is missing
   * @param candidate the path of the other file
   */
  record InputRenamed(String path, String candidate) implements Reason {}

  /** A step of a consumer's commit has failed, so the transaction with this id was aborted. */
  record CommitAborted(long transaction) implements Reason {}

  /** The reasons that have no data. */
  enum Plain implements Reason {
    /** The kind says all that is known. */
    NONE,
    /** A call has used up the whole request timeout. */
    REQUEST_TIMEOUT,
    /** A cursor file exists, but holds no position. */
    NO_POSITION,
    /** Another producer has committed under the name since commits may have been taken back. */
    COMMITS_REPLACED,
    /** A mirror cannot copy one of its files. */
    FILE_NOT_COPIED
  }
}
