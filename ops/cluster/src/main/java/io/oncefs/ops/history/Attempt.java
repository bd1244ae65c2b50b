package io.oncefs.ops.history;

/**
 * One append as its caller saw it.
 *
 * @param invoked when it was submitted, on a clock that all attempts and reads of a history share
 * @param completed when its outcome was known; {@link Long#MAX_VALUE} if it is not
 * @param offset the acknowledged offset, or -1
 */
public record Attempt(
    String file,
    NumberedRecord record,
    long invoked,
    long completed,
    Outcome outcome,
    long offset) {

  /** The outcome that the caller received. */
  public enum Outcome {
    /** The record is in the file at {@code offset}. */
    ACKNOWLEDGED,
    /** The record is not in the file and never will be. */
    REFUSED,
    /** The record may be in the file once, or not at all. */
    UNKNOWN
  }
}
