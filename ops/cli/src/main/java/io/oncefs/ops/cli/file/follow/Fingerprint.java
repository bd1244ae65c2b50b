package io.oncefs.ops.cli.file.follow;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Recognizes a file by the bytes that were shipped from it.
 *
 * @param end the offset after the last shipped byte
 * @param tail the bytes just before that offset; empty if they are unknown
 * @param headOffset where {@code head} begins
 * @param head the first bytes of the file; empty if an earlier run shipped them
 */
@SuppressWarnings(
    "ArrayRecordComponent") // Fingerprints are never compared, and the arrays never change.
record Fingerprint(long end, byte[] tail, long headOffset, byte[] head) {
  /** How much of the tail is kept. It has to reach back into a copy that missed the last lines. */
  static final int TAIL_BYTES = 1 << 20;

  /** How many bytes are compared at one place. */
  static final int WINDOW_BYTES = 4096;

  private static final int OVERLAP_BYTES_MIN = 64;

  /** Returns the fingerprint of a file from which nothing was shipped yet. */
  static Fingerprint startingAt(long offset) {
    return new Fingerprint(offset, new byte[0], offset, new byte[0]);
  }

  static Fingerprint ofTail(long end, byte[] tail) {
    return new Fingerprint(end, tail, 0, new byte[0]);
  }

  Fingerprint plus(byte[] bytes) {
    byte[] both = ByteBuffer.allocate(tail.length + bytes.length).put(tail).put(bytes).array();
    return new Fingerprint(
        end + bytes.length,
        Arrays.copyOfRange(both, Math.max(0, both.length - TAIL_BYTES), both.length),
        headOffset,
        headOffset == end - tail.length
            ? Arrays.copyOf(both, Math.min(both.length, WINDOW_BYTES))
            : head);
  }

  /** Whether the file has all that was shipped. */
  boolean matches(LogFile file) throws IOException {
    return file.size() >= end && matchesBefore(file, end) && file.has(headOffset, head);
  }

  /**
   * Whether the file has all that was shipped, or the beginning of it. A copy lacks the lines that
   * were written after it was made, and those may have been shipped before the log was truncated.
   */
  boolean matchesCopy(LogFile copy) throws IOException {
    long size = copy.size();
    long start = end - tail.length;
    if (size >= end) {
      return matches(copy);
    }
    if (size - start >= OVERLAP_BYTES_MIN
        || (size > start && (start == 0 || copy.has(start - 1, new byte[1])))) {
      return matchesBefore(copy, size);
    }
    return head.length == WINDOW_BYTES && copy.has(headOffset, head);
  }

  private boolean matchesBefore(LogFile file, long offset) throws IOException {
    int to = (int) (offset - (end - tail.length));
    int from = Math.max(0, to - WINDOW_BYTES);
    return file.has(offset - (to - from), Arrays.copyOfRange(tail, from, to));
  }
}
