package io.oncefs.client;

/** The final outcome of an append, as determined by {@link Appender#resolve}. */
public sealed interface Resolution {
  /**
   * The record is in the file.
   *
   * @param offset the file offset of its first byte
   * @param length its length in bytes
   */
  record Committed(long offset, int length) implements Resolution {}

  /** The record is not in the file, and no attempt made so far can put it there. */
  record Never() implements Resolution {}
}
