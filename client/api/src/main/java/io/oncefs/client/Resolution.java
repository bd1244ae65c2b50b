package io.oncefs.client;

/** The final outcome of an append, as determined by {@link Appender#resolve}. */
public sealed interface Resolution {
  /**
   * The record is in the file.
   *
   * @param offset the file offset of its first byte
   * @param length its length in bytes
   * @param truncated whether a truncation has since cut it off, wholly or in part. If its chunk is
   *     gone too, the offset is -1 and the length 0.
   */
  record Committed(long offset, int length, boolean truncated) implements Resolution {}

  /** The record is not in the file, and no attempt made so far can put it there. */
  record Never() implements Resolution {}
}
